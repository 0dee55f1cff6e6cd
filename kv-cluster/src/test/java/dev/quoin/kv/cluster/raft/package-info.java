/**
 * Tests one Raft group on the production loop, store and codec, with a simulated clock, disk and
 * network. Start at {@code SimulatedGroup}.
 */
@NullMarked
package dev.quoin.kv.cluster.raft;

import org.jspecify.annotations.NullMarked;
