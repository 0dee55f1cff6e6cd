/**
 * Listeners for the events of storage engines and logs, used by metrics and tests. Start with
 * {@link dev.quoin.kv.spi.event.StorageListener}. May depend only on {@code dev.quoin.kv}.
 */
@NullMarked
package dev.quoin.kv.spi.event;

import org.jspecify.annotations.NullMarked;
