/**
 * Persists Raft state in a group's storage.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.store.GroupStore}. May use {@code spi.consensus},
 * {@code raft.codec} and MicroRaft.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.store;

import org.jspecify.annotations.NullMarked;
