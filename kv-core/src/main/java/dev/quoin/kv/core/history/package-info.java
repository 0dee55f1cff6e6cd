/**
 * What has changed lately, kept in memory for those who watch.
 *
 * <p>Start at {@link dev.quoin.kv.core.history.ChangeHistory}. May use {@code core.operation},
 * {@code spi.message} and {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.core.history;

import org.jspecify.annotations.NullMarked;
