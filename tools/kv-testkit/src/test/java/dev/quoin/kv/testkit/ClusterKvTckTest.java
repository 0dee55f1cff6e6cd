package dev.quoin.kv.testkit;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.api.KvTck;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the API kit through a client that is connected to one node of a cluster. */
class ClusterKvTckTest extends KvTck {
  private static TestCluster cluster;
  private static List<KvClient> nodes;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(Clusters.inMemory());
    nodes = cluster.nodes().stream().map(cluster::client).toList();
  }

  @AfterAll
  static void stop() {
    nodes.forEach(KvClient::close);
    cluster.close();
  }

  @Override
  protected Set<Consistency> consistencies() {
    return EnumSet.of(Consistency.LINEARIZABLE, Consistency.SEQUENTIAL, Consistency.EVENTUAL);
  }

  @Override
  protected boolean requiresEveryFeature() {
    return true;
  }

  @Override
  protected Kv open() {
    // Each test starts with only the default keyspace.
    KvClient client = cluster.client(cluster.nodes().get(0));
    for (String keyspace : client.keyspaces()) {
      if (keyspace.equals(Leases.KEYSPACE)) {
        // A lock that the last test still holds would prevent the drop.
        client.keyspace(keyspace).deleteRange(KeyRange.all());
      }
      if (!keyspace.equals(Kv.DEFAULT_KEYSPACE)) {
        client.admin().dropKeyspace(keyspace);
      }
    }
    try {
      // The other nodes apply the catalog changes slightly later.
      for (KvClient node : nodes) {
        Awaits.until("the keyspaces to be dropped", () -> node.keyspaces().size() == 1);
      }
    } catch (Exception e) {
      throw new IllegalStateException(cluster.describe(), e);
    }
    return client;
  }
}
