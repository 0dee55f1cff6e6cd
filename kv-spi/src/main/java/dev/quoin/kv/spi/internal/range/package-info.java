/**
 * Counts and deletions of key ranges, split into requests whose duration does not depend on the
 * size of the range. The caller sends the requests and chooses their deadlines. Not part of the
 * SPI. Depends on the API, {@code spi.message} and {@code spi.internal.retry}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.range;

import org.jspecify.annotations.NullMarked;
