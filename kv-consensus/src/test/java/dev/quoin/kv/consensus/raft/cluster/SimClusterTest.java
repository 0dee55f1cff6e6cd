package dev.quoin.kv.consensus.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SimClusterTest {
  private static SimCluster cluster(int groups) {
    return new SimCluster(3, groups, GroupOptions.defaults(), 1);
  }

  @Test
  void committedEntriesAreAppliedInTheSameOrderOnAllNodes() {
    SimCluster cluster = cluster(3);
    for (long group = 1; group <= 3; group++) {
      for (int i = 0; i < 20; i++) {
        cluster.commit(group, "g" + group + "w" + i);
      }
    }
    for (long number = 1; number <= 3; number++) {
      long group = number;
      for (String node : List.of("a", "b", "c")) {
        cluster.until(
            node + " has applied all entries", () -> cluster.words(node, group).size() == 20);
      }
      assertThat(cluster.words("a", group))
          .isEqualTo(cluster.words("b", group))
          .isEqualTo(cluster.words("c", group))
          .allMatch(word -> word.startsWith("g" + group + "w"));
    }
  }

  @Test
  void idleClusterHoldsNoElectionsAndDoesNotSync() {
    SimCluster cluster = cluster(20);
    for (long group = 1; group <= 20; group++) {
      cluster.commit(group, "word");
    }
    cluster.run(Duration.ofSeconds(2));
    List<Integer> terms = terms(cluster, 20);
    int syncs = syncs(cluster);
    // An hour of Raft's time.
    cluster.run(Duration.ofMinutes(6));
    assertThat(terms(cluster, 20)).isEqualTo(terms);
    assertThat(syncs(cluster)).isEqualTo(syncs);
  }

  private static List<Integer> terms(SimCluster cluster, int groups) {
    return cluster.nodes.values().stream()
        .flatMap(
            node ->
                java.util.stream.LongStream.rangeClosed(1, groups)
                    .mapToObj(group -> SimCluster.term(node, group)))
        .toList();
  }

  private static int syncs(SimCluster cluster) {
    return cluster.nodes.values().stream().mapToInt(node -> node.log.syncs()).sum();
  }

  @Test
  void crashedLeaderIsReplacedWithinASecond() {
    SimCluster cluster = cluster(12);
    for (long group = 1; group <= 12; group++) {
      cluster.commit(group, "before");
    }
    cluster.run(Duration.ofSeconds(1));
    String dead = cluster.awaitLeader(1).id.text();
    cluster.crash(dead);
    long began = cluster.clock.nanos();
    for (long group = 1; group <= 12; group++) {
      cluster.commit(group, "after");
    }
    assertThat(Duration.ofNanos(cluster.clock.nanos() - began)).isLessThan(Duration.ofSeconds(1));
    cluster.start(dead);
    cluster.until(
        "the restarted node catches up",
        () -> cluster.words(dead, 12).containsAll(List.of("before", "after")));
  }

  @Test
  void leaderWithAFailedDiskHaltsAndIsReplaced() {
    SimCluster cluster = cluster(2);
    cluster.commit(1, "before");
    SimNode leader = cluster.awaitLeader(1);
    leader.log.failSyncs();
    var lost = SimCluster.propose(leader, 1, "lost");
    cluster.until("the leader halts", () -> !leader.halts.isEmpty());
    cluster.commit(1, "after");
    assertThat(lost.isDone() && !lost.isCompletedExceptionally()).isFalse();
    assertThat(cluster.awaitLeader(1)).isNotSameAs(leader);
    assertThat(leader.halts).hasSize(1);
  }

  @Test
  void followerBehindTheCompactedLogReceivesASnapshot() {
    SimCluster cluster = new SimCluster(3, 1, GroupOptions.defaults().snapshotEvery(100), 1);
    cluster.commit(1, "first");
    String lagging = cluster.awaitLeader(1).id.text().equals("a") ? "b" : "a";
    cluster.crash(lagging);
    for (int i = 0; i < 350; i++) {
      cluster.commit(1, "w" + i);
    }
    cluster.start(lagging);
    String leader = cluster.awaitLeader(1).id.text();
    cluster.until(
        "the restarted node catches up",
        () -> cluster.words(lagging, 1).equals(cluster.words(leader, 1)));
    assertThat(cluster.words(lagging, 1)).contains("first", "w0", "w349").hasSize(351);
  }

  @Test
  void partitionedLeaderServesNoReads() {
    SimCluster cluster = cluster(1);
    cluster.commit(1, "before");
    SimNode old = cluster.awaitLeader(1);
    Set<String> others = new HashSet<>(cluster.nodes.keySet());
    others.remove(old.id.text());
    others.forEach(other -> cluster.cut(old.id.text(), other));
    var stale = old.groups.get(1L).readIndex();
    cluster.until(
        "another node leads", () -> cluster.leader(1).filter(node -> node != old).isPresent());
    cluster.commit(1, "after");
    assertThat(stale.isDone() && !stale.isCompletedExceptionally()).isFalse();
    cluster.heal();
    cluster.until(
        "the old leader catches up", () -> cluster.words(old.id.text(), 1).contains("after"));
    assertThat(stale).isCompletedExceptionally();
    var fresh = cluster.awaitLeader(1).groups.get(1L).readIndex();
    cluster.until("the read completes", fresh::isDone);
    assertThat(fresh).isCompleted();
  }
}
