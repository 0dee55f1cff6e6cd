/**
 * The LMDB storage engine, built on lmdbjava.
 *
 * <p>Start at {@link dev.quoin.kv.storage.lmdb.LmdbEngine}. {@code Store} opens and closes the
 * parts, and {@code Environment} guards all native calls. Writes go through {@code WriteQueue} and
 * {@code Committer}; reads use {@code ReaderPool}, {@code View} and {@code LmdbCursor}. {@code
 * NativeBytes} refers to off-heap memory. {@code DataFile}, {@code MetaPage} and {@code
 * CommitReader} read the data file without going through LMDB.
 *
 * <p>May depend on {@code kv-spi}, {@code kv-internal}, {@code kv-api} and lmdbjava, whose types
 * must not leave this module. Must not depend on another engine, a transport or a higher layer.
 */
@NullMarked
package dev.quoin.kv.storage.lmdb;

import org.jspecify.annotations.NullMarked;
