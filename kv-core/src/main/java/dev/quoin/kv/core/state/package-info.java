/**
 * The state of a replica in a storage engine. {@link dev.quoin.kv.core.state.KeyspaceStateMachine}
 * applies the log of a Raft group, and {@link dev.quoin.kv.core.state.LastWriteWinsStore} merges
 * the writes of an eventual pool.
 *
 * <p>Depends on kv-spi, kv-api and the other subpackages of {@code core}.
 */
@NullMarked
package dev.quoin.kv.core.state;

import org.jspecify.annotations.NullMarked;
