package dev.quoin.kv.boot;

import dev.quoin.kv.member.KvMemberBuilder;
import dev.quoin.kv.member.MemberListener;
import dev.quoin.kv.member.MemberState;
import dev.quoin.kv.server.ClusterMetrics;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;

/** The metrics of a member's node. Loaded only if Micrometer and {@code kv-member} are present. */
final class MemberMetrics implements MemberListener {
  private final NodeMetrics requests;
  private final ClusterMetrics replication;

  private MemberMetrics(MeterRegistry registry) {
    this.requests = new NodeMetrics(registry);
    this.replication = new ClusterMetrics(registry);
  }

  static void register(KvMemberBuilder member, StoreObserver observer) {
    if (observer instanceof QuoinMetrics store) {
      MemberMetrics metrics = new MemberMetrics(store.meters());
      member
          .listener(metrics)
          .node(
              node -> node.dispatchListener(metrics.requests).clusterListener(metrics.replication));
    }
  }

  @Override
  public void nodeStarted(Node node) {
    requests.watch(node);
    replication.watch(Objects.requireNonNull(node.cluster()));
  }

  @Override
  public void stateChanged(MemberState state) {}
}
