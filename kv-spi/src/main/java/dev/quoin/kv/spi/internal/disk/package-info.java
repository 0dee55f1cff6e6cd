/**
 * What the storage engines share to handle a full disk. Start at {@link
 * dev.quoin.kv.spi.internal.disk.EngineDisk}. Not part of the SPI: it may change in any release.
 * May depend on {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.disk;

import org.jspecify.annotations.NullMarked;
