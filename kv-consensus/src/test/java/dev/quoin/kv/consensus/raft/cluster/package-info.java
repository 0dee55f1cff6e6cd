/**
 * Tests clusters of Raft groups in one process, either on one thread in simulated time or on real
 * threads.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.cluster;

import org.jspecify.annotations.NullMarked;
