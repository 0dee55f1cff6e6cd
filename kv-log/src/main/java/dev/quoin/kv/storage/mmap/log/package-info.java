/**
 * The append-only log that implements {@code dev.quoin.kv.spi.log}: records are appended to files,
 * read back by position, and dropped from the front. Start at {@link
 * dev.quoin.kv.storage.mmap.log.MmapLog}.
 *
 * <p>May depend on {@code kv-spi} and {@code kv-api}, but not on the engine in {@code
 * dev.quoin.kv.storage.mmap}. It starts no threads, and all file access goes through {@code
 * dev.quoin.kv.spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.storage.mmap.log;

import org.jspecify.annotations.NullMarked;
