package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.bench.cluster.local.NodeOptions;
import java.util.List;

/**
 * The parameters of {@code kv bench failures}.
 *
 * @param events a subset of {@link Failures#EVENTS}
 * @param kills the number of times to kill a node
 * @param clients the number of concurrent writers during a restart or catch-up
 * @param missed the number of writes for which a node is paused before it catches up
 * @param seconds how long to measure throughput before the pause
 */
record FailuresPlan(
    List<String> events, int kills, int clients, int missed, double seconds, NodeOptions nodes) {}
