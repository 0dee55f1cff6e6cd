/**
 * The indexes that map keys to records: a hash index for point reads, a copy-on-write tree for
 * scans and snapshots, and the code that restores both when the engine opens.
 *
 * <p>Start at {@link dev.quoin.kv.storage.mmap.index.HashIndex} and {@link
 * dev.quoin.kv.storage.mmap.index.View}. Depends on the segment package, but not on the engine.
 */
@NullMarked
package dev.quoin.kv.storage.mmap.index;

import org.jspecify.annotations.NullMarked;
