package dev.quoin.kv.consensus.cluster.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Verdict;
import dev.quoin.kv.consensus.peer.ComparedReplica;
import dev.quoin.kv.core.state.ContentPages.Position;
import dev.quoin.kv.core.state.FrozenState.Digest;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    Map<String, ComparedReplica> replicas = new TreeMap<>();
    for (String ranges : contents.split(" ", -1)) {
      String node = "n" + (replicas.size() + 1);
      replicas.put(node, new ScriptedReplica(node, ranges));
    }
    ManualScheduler scheduler = new ManualScheduler();

    CompletableFuture<Verdict> verdict =
        new Comparison(1, replicas, scheduler, Duration.ZERO, bytes -> {}).begin();
    while (scheduler.size() > 0) {
      scheduler.runAll();
    }

    assertThat(verdict).isDone();
    assertThat(verdict.join().kind()).isEqualTo(expected);
    assertThat(String.join(" ", rebuilt)).isEqualTo(expectedRebuilds);
  }
}
