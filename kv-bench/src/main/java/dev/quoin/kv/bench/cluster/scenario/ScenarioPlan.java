package dev.quoin.kv.bench.cluster.scenario;

import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.NodeOptions;

/**
 * The parameters shared by all scenarios.
 *
 * @param clients the number of concurrent clients in a closed-loop load
 */
public record ScenarioPlan(int clients, TimingOptions timing, NodeOptions nodes) {}
