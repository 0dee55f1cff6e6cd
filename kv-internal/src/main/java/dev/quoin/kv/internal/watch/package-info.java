/**
 * Watches for any store that can be polled for changes, and the streams in which a node pushes
 * them.
 *
 * <p>Start with {@link dev.quoin.kv.internal.watch.PollingWatch}.
 */
@NullMarked
package dev.quoin.kv.internal.watch;

import org.jspecify.annotations.NullMarked;
