/**
 * The SPI for storage engines: sorted tables of byte strings with atomic batches, snapshots,
 * cursors and checkpoints.
 *
 * <p>Start with {@link dev.quoin.kv.spi.storage.StorageEngine}. {@code StorageEngineTck} in kv-tck
 * tests an implementation. May depend on {@code dev.quoin.kv}, {@code spi.runtime} and {@code
 * spi.event}.
 *
 * <h2>Avoiding copies</h2>
 *
 * <p>Keys and values are passed as {@link dev.quoin.kv.Bytes}. They are immutable, so no defensive
 * copies are needed, and they may be views, so an engine can read a record with one copy and return
 * the value inside it. A put accepts its value as a head and a body, so that kv-core can prepend
 * its header without concatenating the two.
 */
@NullMarked
package dev.quoin.kv.spi.storage;

import org.jspecify.annotations.NullMarked;
