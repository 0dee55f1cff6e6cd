package dev.quoin.kv.cluster.catalog;

import static dev.quoin.kv.cluster.catalog.Samples.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.spi.message.Feature;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The catalog commands from feature level 10 on. After each, the state must survive a snapshot. */
class ElasticCommandsTest {
  private static final List<String> NODES = List.of("n1#1", "n2#1", "n3#1");
  private static final StartSplit START =
      new StartSplit("main", Collections.nCopies(4, NODES), 1_000, 0);
  private static final Map<Long, Long> BOUNDARIES =
      Map.of(1L, 10L, 2L, 20L, 3L, 1_003L, 4L, 1_004L, 5L, 1_005L, 6L, 1_006L);

  private final Catalog catalog = Samples.catalog();

  @BeforeEach
  void upgrade() {
    assertThat(refusal(START)).isEqualTo(Refusal.FEATURE_LEVEL);
    for (int i = 1; i <= 3; i++) {
      accepted(
          catalog,
          new RegisterNode("n" + i, 1, i, Feature.LATEST_LEVEL, Samples.endpoints("n" + i)));
    }
    accepted(catalog, new RaiseFeatureLevel(Feature.LATEST_LEVEL));
    assertThat(catalog.snapshot().byteAt(0))
        .as("the format while no new feature is used")
        .isEqualTo((byte) 1);
  }

  private long apply(CatalogCommand command) {
    long number = accepted(catalog, command);
    Catalog restored = new Catalog();
    restored.restore(catalog.snapshot());
    assertThat(restored.state()).isEqualTo(catalog.state());
    return number;
  }

  private Refusal refusal(CatalogCommand command) {
    return ((CatalogResult.Refused) Samples.execute(catalog, command)).reason();
  }

  private List<Long> shards() {
    return catalog.state().pools().get("main").groups();
  }

  @Test
  void onlyTheLatestAttemptOfAShardSplitCanCompleteIt() {
    apply(START);
    assertThat(refusal(START)).isEqualTo(Refusal.WRONG_STATE);
    long first = apply(new RenewSplit(3));
    long second = apply(new RenewSplit(3));
    assertThat(refusal(new FinishSplit(3, first, BOUNDARIES))).isEqualTo(Refusal.WRONG_STATE);
    assertThat(refusal(new FinishSplit(3, second, Map.of()))).isEqualTo(Refusal.LIMIT);
    assertThat(shards()).containsExactly(1L, 2L);
    apply(new FinishSplit(3, second, BOUNDARIES));
    assertThat(shards()).containsExactly(3L, 4L, 5L, 6L);
    assertThat(catalog.state().lineage().isUnfilled(4, 1_003)).isTrue();
    assertThat(catalog.state().lineage().isUnfilled(4, 1_004)).isFalse();
    assertThat(refusal(new CancelSplit("main"))).isEqualTo(Refusal.WRONG_STATE);
    apply(new EndSplit(3, Split.Stage.RETIRING));
    apply(new EndSplit(3, Split.Stage.RETIRING));
    assertThat(catalog.state().lineage().isRetained(1)).isTrue();
    apply(new EndSplit(3, Split.Stage.RETAINED));
    assertThat(catalog.state().groups()).containsOnlyKeys(0L, 3L, 4L, 5L, 6L);
  }

  @Test
  void recoveringARaftGroupCancelsItsShardSplitAndLeavesTheShardOrderUnchanged() {
    apply(START);
    long attempt = apply(new RenewSplit(3));
    assertThat(refusal(new RecoverGroup(0, "n1", List.of()))).isEqualTo(Refusal.WRONG_STATE);
    apply(new RecoverGroup(1, "n1", List.of("n2")));
    assertThat(refusal(new FinishSplit(3, attempt, BOUNDARIES))).isEqualTo(Refusal.WRONG_STATE);
    apply(new EndSplit(3, Split.Stage.CANCELLING));
    assertThat(shards())
        .containsExactly(7L, 2L)
        .isSortedAccordingTo(catalog.state().lineage().order());
    assertThat(catalog.state().usable()).containsExactly("n1#1", "n3#1");
  }

  @Test
  void groupIsRecreatedOnlyOnAMemberThatHasNoReplicaOfIt() {
    assertThat(refusal(new RecreateGroup(1, "n1", List.of()))).isEqualTo(Refusal.WRONG_STATE);
    apply(new RegisterNode("n1", 0, 9, Feature.LATEST_LEVEL, Samples.endpoints("n1")));
    assertThat(refusal(new RecreateGroup(0, "n1", List.of()))).isEqualTo(Refusal.WRONG_STATE);
    assertThat(refusal(new RecreateGroup(1, "n9", List.of()))).isEqualTo(Refusal.WRONG_STATE);
    apply(new RecreateGroup(1, "n1", List.of("n2", "n3")));
    assertThat(shards()).containsExactly(3L, 2L);
    assertThat(catalog.state().groups().get(3L).replicas()).containsExactly("n1#2");
    assertThat(catalog.state().usable()).containsExactly("n1#2");
  }

  @Test
  void nodeKeepsItsZoneAndFlagsWhenRegisteringAgain() {
    apply(new SetZone("n1", "a"));
    apply(new SetLost("n1", true));
    apply(new SetMaintenance("n1", true));
    apply(new RegisterNode("n1", 0, 9, Feature.LATEST_LEVEL, Samples.endpoints("n1")));
    assertThat(catalog.state().nodes().get("n1").traits())
        .isEqualTo(new CatalogState.Traits("a", true, true));
    assertThat(refusal(new SetZone("n1", "not a name"))).isEqualTo(Refusal.INVALID);
  }

  @Test
  void quotaExceededReportIsIgnoredIfTheQuotaHasChangedSinceTheMeasurement() {
    apply(Samples.keyspace("events"));
    apply(new SetQuota("events", 100));
    apply(new JudgeQuota(2, 100, true));
    assertThat(catalog.state().quotas().get(2).isExceeded()).isTrue();
    apply(new SetQuota("events", 200));
    apply(new JudgeQuota(2, 100, true));
    assertThat(catalog.state().quotas().get(2).isExceeded()).isFalse();
    apply(new DropKeyspace("events"));
    assertThat(catalog.state().quotas()).isEmpty();
  }

  @Test
  void capacityLastsUntilItIsRemovedOrItsKeyspaceIsDropped() {
    apply(Samples.keyspace("cache"));
    Capacity capacity = new Capacity(100, 1L << 40);
    for (CatalogCommand end :
        List.of(new SetCapacity("cache", Capacity.UNLIMITED), new DropKeyspace("cache"))) {
      apply(new SetCapacity("cache", capacity));
      assertThat(catalog.state().capacities()).isEqualTo(Map.of(2, capacity));
      apply(end);
      assertThat(catalog.state().capacities()).isEmpty();
    }
  }
}
