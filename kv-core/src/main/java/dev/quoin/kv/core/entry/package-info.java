/**
 * The storage format of entries: the header in front of every value, the clock that timestamps
 * writes, write conditions, the expiry index, and the checksummed records of the table {@code
 * meta}.
 *
 * <p>Start at {@link dev.quoin.kv.core.entry.ValueHeader}. Depends only on kv-spi and kv-api.
 */
@NullMarked
package dev.quoin.kv.core.entry;

import org.jspecify.annotations.NullMarked;
