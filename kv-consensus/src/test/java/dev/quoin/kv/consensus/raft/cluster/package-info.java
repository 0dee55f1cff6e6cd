/** An in-memory log and state machine for the tests of a Raft loop. */
@NullMarked
package dev.quoin.kv.consensus.raft.cluster;

import org.jspecify.annotations.NullMarked;
