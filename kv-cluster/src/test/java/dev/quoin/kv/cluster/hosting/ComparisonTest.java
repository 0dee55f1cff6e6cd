package dev.quoin.kv.cluster.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.FrozenState.Digest;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
  private final List<String> rebuilt = new ArrayList<>();

  /**
   * Has one character for each range. Equal letters are equal digests, "-" is a failure, and "?" is
   * a digest that is wrong only at the first look.
   */
  private final class ScriptedReplica implements ComparedReplica {
    private final String node;
    private final String ranges;
    private boolean wasWrong;
    private Provenance provenance = new Provenance(1, null, false);

    ScriptedReplica(String node, String ranges) {
      this.node = node;
      this.ranges = ranges;
    }

    @Override
    public CompletableFuture<Reply> digest(Request request) {
      int range = request.from().keyspace();
      char content = ranges.charAt(range);
      if (content == '-') {
        return CompletableFuture.failedFuture(
            KvException.notApplied(ErrorCode.UNAVAILABLE, "down"));
      } else if (request.index() == 0) {
        return CompletableFuture.completedFuture(new Reply(7, null));
      }
      long checksum = content == '?' && wasWrong ? 'a' : content;
      wasWrong |= content == '?';
      Position next = range + 1 < ranges.length() ? new Position(range + 1, Bytes.EMPTY) : null;
      return CompletableFuture.completedFuture(new Reply(7, new Digest(checksum, 1, next)));
    }

    @Override
    public CompletableFuture<Provenance> provenance() {
      return CompletableFuture.completedFuture(provenance);
    }

    @Override
    public CompletableFuture<Void> record(Finding finding) {
      provenance =
          finding.isConfirmed()
              ? new Provenance(1, null, false)
              : new Provenance(1, provenance.copyOf(), true);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> rebuild() {
      rebuilt.add(node);
      return CompletableFuture.completedFuture(null);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "aaa aaa aaa, EQUAL, ''",
    "aaa a?a aaa, EQUAL, ''",
    "aaa aba aaa, REBUILDING, n2",
    "baa aaa aaa aab aaa, REBUILDING, n1 n4",
    "aaa aaa a-a, INCOMPLETE, ''",
    "aaa --- ---, INCOMPLETE, ''",
    "aaa, INCOMPLETE, ''",
    "aaa aba aca, UNDECIDED, ''",
    "aaa aba ---, UNDECIDED, ''",
    "aaa aba, UNDECIDED, ''",
    "baa aab aaa, UNDECIDED, ''",
    "baa aa- aaa, UNDECIDED, ''"
  })
  void rebuildsOnlyReplicasThatDifferFromAMajorityThatAgreesEverywhere(
      String contents, Verdict.Kind expected, String expectedRebuilds) {
    assertThat(compare(replicas(contents)).kind()).isEqualTo(expected);
    assertThat(String.join(" ", rebuilt)).isEqualTo(expectedRebuilds);
  }

  @ParameterizedTest
  @CsvSource({
    "aba aaa aba, UNDECIDED, '', n1, true",
    "aba aaa aaa, REBUILDING, n1, , false",
    "aaa aaa aaa, EQUAL, '', , false",
    "aaa --- aaa, INCOMPLETE, '', n1, false"
  })
  void copyHasNoVoteOfItsOwnUntilAnIndependentReplicaAgrees(
      String contents,
      Verdict.Kind expected,
      String rebuilds,
      @Nullable String copyOf,
      boolean isDisputed) {
    List<ScriptedReplica> replicas = replicas(contents);
    replicas.get(2).provenance = new Provenance(1, "n1", false);

    assertThat(compare(replicas).kind()).isEqualTo(expected);

    assertThat(String.join(" ", rebuilt)).isEqualTo(rebuilds);
    assertThat(replicas.get(2).provenance.copyOf()).isEqualTo(copyOf);
    assertThat(replicas.get(1).provenance.isDisputed()).isEqualTo(isDisputed);
  }

  private List<ScriptedReplica> replicas(String contents) {
    List<ScriptedReplica> replicas = new ArrayList<>();
    for (String ranges : contents.split(" ", -1)) {
      replicas.add(new ScriptedReplica("n" + (replicas.size() + 1), ranges));
    }
    return replicas;
  }

  private static Verdict compare(List<ScriptedReplica> scripted) {
    Map<String, ComparedReplica> replicas = new TreeMap<>();
    scripted.forEach(replica -> replicas.put(replica.node, replica));
    ManualScheduler scheduler = new ManualScheduler();
    CompletableFuture<Verdict> verdict =
        new Comparison(1, replicas, scheduler, Duration.ZERO, bytes -> {}).begin();
    while (scheduler.size() > 0) {
      scheduler.runAll();
    }
    assertThat(verdict).isDone();
    return verdict.join();
  }
}
