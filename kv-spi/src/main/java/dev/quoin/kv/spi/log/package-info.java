/**
 * The SPI for the append-only log in which replication stores its write-ahead log.
 *
 * <p>Start with {@link dev.quoin.kv.spi.log.PhysicalLog}. {@code LogTck} in kv-tck tests an
 * implementation. May depend on {@code dev.quoin.kv} and {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.spi.log;

import org.jspecify.annotations.NullMarked;
