/**
 * The RocksDB storage engine, and the resources (block cache, memtable budget) that the engines of
 * one process share. Start at {@link dev.quoin.kv.storage.rocks.RocksEngine}.
 *
 * <p>May depend on {@code kv-spi}, {@code kv-internal}, {@code kv-api} and RocksDB, whose types
 * must not leave this module. Must not depend on another engine, a transport or a higher layer.
 */
@NullMarked
package dev.quoin.kv.storage.rocks;

import org.jspecify.annotations.NullMarked;
