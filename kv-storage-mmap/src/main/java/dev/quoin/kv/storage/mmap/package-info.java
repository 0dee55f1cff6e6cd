/**
 * Quoin's pure-Java storage engine: an append-only log of segments, written through file channels
 * and read through memory mappings, with an in-memory index. Start at {@link
 * dev.quoin.kv.storage.mmap.MmapEngine}.
 *
 * <p>May depend on {@code kv-spi}, {@code kv-internal} and {@code kv-api}, but not on other
 * engines, transports or higher layers. The log in {@code dev.quoin.kv.storage.mmap.log} is
 * independent of this package. All file access goes through {@code dev.quoin.kv.spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.storage.mmap;

import org.jspecify.annotations.NullMarked;
