package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.controller.ClusterController;
import dev.quoin.kv.cluster.hosting.Replication;

/** The services of a node that is a member of a cluster. */
record Joined(
    ClusterCalls calls,
    Replication replication,
    ClusterController controller,
    ShardRoutes shards) {}
