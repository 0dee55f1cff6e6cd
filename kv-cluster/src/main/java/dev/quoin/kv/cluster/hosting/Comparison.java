package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.Verdict.Kind;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica.Finding;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.state.ContentPages;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.FrozenState.Digest;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a Raft shard that compares its replicas, range by range. A difference counts only
 * if a second look finds it too.
 *
 * <p>A replica is rebuilt only after the whole pass, and only if a majority has agreed on every
 * range. Otherwise it could be rebuilt from a replica that is wrong in a later range, and the two
 * would then outvote the good one. For the same reason, a copy and its origin have one vote
 * together, until a pass has confirmed the copy.
 */
final class Comparison {
  private final long group;
  private final Map<String, ComparedReplica> replicas;
  private final Scheduler scheduler;
  private final Duration pause;
  private final LongConsumer compared;
  private final RangeDigests digests;
  private final CompletableFuture<Verdict> verdict = new CompletableFuture<>();

  /** This field and the next are accessed only by the running step. */
  private final Set<String> differing = new TreeSet<>();

  private final Set<String> skipped = new TreeSet<>();

  /** The provenance of the replicas that reported it when the pass began, by node. */
  private volatile Map<String, Provenance> atStart = Map.of();

  /**
   * Prepares a pass.
   *
   * @param replicas the voters of the shard, by node
   * @param pause the time between two ranges, until a difference is found
   * @param compared receives the size of each range, in bytes
   */
  Comparison(
      long group,
      Map<String, ComparedReplica> replicas,
      Scheduler scheduler,
      Duration pause,
      LongConsumer compared) {
    this.group = group;
    this.replicas = replicas;
    this.scheduler = scheduler;
    this.pause = pause;
    this.compared = compared;
    this.digests = new RangeDigests(replicas);
  }

  /** Starts the pass. Must be called only once. The future never fails. */
  CompletableFuture<Verdict> begin() {
    if (replicas.size() < 2) {
      verdict.complete(new Verdict(Kind.INCOMPLETE, "group " + group + " has no second replica"));
    } else {
      var _ =
          provenances()
              .thenAccept(known -> {
                atStart = known;
                step(ContentPages.BEGIN);
              });
    }
    return verdict;
  }

  private CompletableFuture<Map<String, Provenance>> provenances() {
    return RangeDigests.askAll(replicas, ComparedReplica::provenance);
  }

  private void step(Position from) {
    var _ =
        CompletableFuture.completedFuture(from)
            .thenCompose(digests::fetch)
            .thenCompose(first ->
                Set.copyOf(first.values()).size() <= 1
                    ? CompletableFuture.completedFuture(judge(first, first))
                    : digests.fetch(from).thenApply(second -> judge(first, second)))
            .thenAccept(this::continueAfter)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                verdict.complete(
                    new Verdict(
                        Kind.INCOMPLETE,
                        "the comparison of group " + group + " has failed: " + failure));
              }
            });
  }

  /** Records what two looks at a range show. Returns the majority's digest, or null if none. */
  private @Nullable Digest judge(Map<String, Digest> first, Map<String, Digest> second) {
    replicas.keySet().stream().filter(node -> !second.containsKey(node)).forEach(skipped::add);
    Digest majority =
        second.values().stream()
            .filter(digest -> isMajority(Collections.frequency(second.values(), digest)))
            .findFirst()
            .orElse(null);
    second.forEach((node, digest) -> {
      boolean differsTwice =
          second.keySet().stream()
              .filter(other -> !digest.equals(second.get(other)))
              .filter(other -> first.containsKey(node) && first.containsKey(other))
              .anyMatch(other -> !Objects.equals(first.get(node), first.get(other)));
      if (differsTwice && !digest.equals(majority)) {
        differing.add(node);
      } else if (majority != null && !digest.equals(majority)) {
        skipped.add(node);
      }
    });
    return majority;
  }

  private boolean isMajority(long count) {
    return count > replicas.size() / 2;
  }

  private void continueAfter(@Nullable Digest range) {
    if (range == null) {
      skipped.addAll(replicas.keySet());
      finish();
      return;
    }
    compared.accept(range.bytes());
    Position next = range.next();
    if (next == null) {
      finish();
    } else {
      scheduler.schedule(() -> step(next), differing.isEmpty() ? pause : Duration.ZERO);
    }
  }

  private void finish() {
    var _ = provenances().thenCompose(this::decide).thenAccept(verdict::complete);
  }

  private CompletableFuture<Verdict> decide(Map<String, Provenance> known) {
    Set<String> agreeing = new TreeSet<>();
    Set<String> origins = new TreeSet<>();
    for (String node : replicas.keySet()) {
      Provenance first = atStart.get(node);
      Provenance last = known.get(node);
      if (first == null || last == null || first.engine() != last.engine()) {
        skipped.add(node);
      } else if (!differing.contains(node) && !skipped.contains(node)) {
        agreeing.add(node);
        origins.add(last.origin(node));
      }
    }
    boolean isDecided = isMajority(origins.size()) || agreeing.size() == replicas.size();
    if (differing.isEmpty()) {
      return record(isDecided ? agreeing : Set.of(), true, known)
          .thenApply(done -> skipped.isEmpty() ? new Verdict(Kind.EQUAL, "") : incomplete());
    } else if (!isDecided) {
      return record(replicas.keySet(), false, known).thenApply(done -> undecided(known));
    }
    return record(agreeing, true, known)
        .thenCompose(done ->
            CompletableFuture.allOf(
                differing.stream()
                    .map(node -> Objects.requireNonNull(replicas.get(node)).rebuild())
                    .toArray(CompletableFuture<?>[]::new)))
        .handle((done, failure) -> failure == null ? rebuilding() : undecided(known));
  }

  /** Informs those replicas for which the finding is new. The next pass repeats a failed call. */
  private CompletableFuture<?> record(
      Set<String> nodes, boolean isConfirmed, Map<String, Provenance> known) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    known.forEach((node, own) -> {
      boolean isNew = isConfirmed ? own.isDisputed() || own.copyOf() != null : !own.isDisputed();
      if (isNew && nodes.contains(node) && !own.equals(Provenance.UNKNOWN)) {
        Finding finding = new Finding(own.engine(), isConfirmed);
        calls.add(Objects.requireNonNull(replicas.get(node)).record(finding));
      }
    });
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .handle((done, failure) -> null);
  }

  private Verdict incomplete() {
    return new Verdict(
        Kind.INCOMPLETE,
        "the replicas of group %s on %s were not compared completely; check with kv status that all are healthy and run the same release"
            .formatted(group, String.join(",", skipped)));
  }

  private Verdict rebuilding() {
    return new Verdict(
        Kind.REBUILDING,
        "the replica of group %s on %s differs from the majority and is being rebuilt; check that node's disk and memory"
            .formatted(group, String.join(",", differing)));
  }

  private Verdict undecided(Map<String, Provenance> known) {
    String copies =
        known.entrySet().stream()
            .filter(replica -> replica.getValue().copyOf() != null)
            .map(copy ->
                " (%s has a copy of the data of %s)"
                    .formatted(copy.getKey(), copy.getValue().copyOf()))
            .collect(Collectors.joining());
    return new Verdict(
        Kind.UNDECIDED,
        "the replicas of group %s on %s differ from others, and none is rebuilt because no healthy majority agrees%s; see entry 16 of docs/guides/operations.md"
            .formatted(group, String.join(",", differing), copies));
  }
}
