package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Reach;
import dev.quoin.kv.testkit.simulation.internal.RequestFaults;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class RequestFaultsTest {
  private static final Bytes KEY = utf8("counter");
  private static final int INCREMENTS = 100;

  @ParameterizedTest
  @EnumSource(names = {"LOST_REPLY", "LATE", "TWICE"})
  void incrementThatAClientResendsIsAppliedOnce(RequestFaults.Fault fault) {
    try (ClusterDriver cluster = ClusterOperations.start(3, 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);

      check(cluster, cluster.world().clientFaults(), fault, () -> keyspace.increment(KEY, 1));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST_REPLY", "LATE", "TWICE"})
  void incrementThatANodeForwardsAgainIsAppliedOnce(RequestFaults.Fault fault) {
    try (ClusterDriver cluster = ClusterOperations.start(3, 1)) {
      Request increment = new Request.Update(Kv.DEFAULT_KEYSPACE, KEY, new Edit.Increment(1));

      check(
          cluster,
          cluster.world().peerFaults(),
          fault,
          () -> ClusterOperations.call(cluster, increment));
    }
  }

  private static void check(
      ClusterDriver cluster, RequestFaults hop, RequestFaults.Fault fault, Runnable increment) {
    Reach reach = new Reach();
    cluster.world().measure(reach);
    increment.run();
    assertThat(reach.unreached()).anyMatch(line -> line.startsWith("Increment, repeated: Updated"));

    hop.follow(new RequestFaults.Plan(List.of(fault), 20, 2, true));
    int inDoubt = 0;
    for (int i = 1; i < INCREMENTS; i++) {
      try {
        increment.run();
      } catch (KvException e) {
        inDoubt++;
      }
    }

    String total = cluster.contents(Kv.DEFAULT_KEYSPACE).get(KEY).toUtf8();
    assertThat(Integer.parseInt(total)).isBetween(INCREMENTS - inDoubt, INCREMENTS);
    assertThat(reach.unreached())
        .noneMatch(line -> line.startsWith("Increment, repeated: Updated"));
  }
}
