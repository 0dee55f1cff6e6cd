/**
 * Fault injection for code that accesses files, time and other nodes through {@code
 * dev.quoin.kv.spi}.
 *
 * <p>{@link dev.quoin.kv.tck.fault.CrashableFiles} is an in-memory file system that loses power,
 * {@link dev.quoin.kv.tck.fault.FaultyFiles} counts, blocks and fails the operations of another
 * file system, {@link dev.quoin.kv.tck.fault.PausablePlatform} pauses a node, {@link
 * dev.quoin.kv.tck.fault.FaultyPeers} drops messages between nodes, and {@link
 * dev.quoin.kv.tck.fault.Proxy} disrupts TCP connections. They can be combined. May depend on
 * {@code kv-spi} only.
 */
@NullMarked
package dev.quoin.kv.tck.fault;

import org.jspecify.annotations.NullMarked;
