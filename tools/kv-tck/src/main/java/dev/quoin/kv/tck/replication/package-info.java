/**
 * The conformance kit for replicated stores, which kills, pauses and partitions their nodes.
 *
 * <p>Start at {@link dev.quoin.kv.tck.replication.ReplicationTck}. May use {@code dev.quoin.kv},
 * {@code tck.history}, JUnit and AssertJ.
 */
@NullMarked
package dev.quoin.kv.tck.replication;

import org.jspecify.annotations.NullMarked;
