/**
 * The files of the mmap engine: segments of records, the manifest that lists them, and the code
 * that writes, syncs and recycles them.
 *
 * <p>Start at {@link dev.quoin.kv.storage.mmap.segment.Segment}. Does not depend on the indexes.
 */
@NullMarked
package dev.quoin.kv.storage.mmap.segment;

import org.jspecify.annotations.NullMarked;
