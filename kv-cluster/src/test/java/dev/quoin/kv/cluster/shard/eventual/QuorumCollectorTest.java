package dev.quoin.kv.cluster.shard.eventual;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static dev.quoin.kv.tck.internal.FailureAssertions.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** While n4 replaces n1, a quorum needs a majority of both the old and the new members. */
class QuorumCollectorTest {
  private static final Members MEMBERS =
      new Members(List.of("n1#1", "n2#1", "n3#1"), List.of("n2#1", "n3#1", "n4#1"));

  private final Map<String, CompletableFuture<String>> responses = new HashMap<>();
  private CompletableFuture<Map<String, String>> votes = new CompletableFuture<>();

  @BeforeEach
  void sendRequests() {
    MEMBERS.all().forEach(id -> responses.put(id, new CompletableFuture<>()));
    votes = QuorumCollector.of(7, MEMBERS, responses);
  }

  private void respond(String id) {
    responses.get(id).complete("from " + id);
  }

  @Test
  void sourceAndTargetOfAReplicaMoveDoNotFormAQuorumAlone() {
    respond("n1#1");
    respond("n4#1");
    assertThat(votes).isNotDone();
    respond("n2#1");
    assertThat(votes.join()).containsOnlyKeys("n1#1", "n2#1", "n4#1");
  }

  @Test
  void twoOtherReplicasFormAQuorumWhileTheThirdIsBeingMoved() {
    respond("n2#1");
    respond("n3#1");
    assertThat(votes.join()).containsEntry("n3#1", "from n3#1");
  }

  @Test
  void missingQuorumFailsWithAnUnavailableErrorAndNotApplied() {
    respond("n2#1");
    for (String id : List.of("n1#1", "n3#1", "n4#1")) {
      responses.get(id).completeExceptionally(new IllegalStateException("gone"));
    }
    assertFailed(votes, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(votes)).hasMessageContainingAll("group 7", "only [n2] responded");
    assertThat(QuorumCollector.of(7, MEMBERS, Map.of())).isCompletedExceptionally();
  }

  @ParameterizedTest
  @CsvSource({
    "OVERLOADED, n3#1, OVERLOADED",
    "TOO_LARGE, n3#1, TOO_LARGE",
    "OVERLOADED, n1#1, UNAVAILABLE"
  })
  void rejectionIsReportedOnlyIfItPreventedTheQuorum(
      ErrorCode code, String id, ErrorCode reported) {
    respond("n2#1");
    responses.get(id).completeExceptionally(KvException.notApplied(code, "rejected"));
    responses
        .values()
        .forEach(call -> call.completeExceptionally(new IllegalStateException("gone")));
    assertFailed(votes, reported, Outcome.NOT_APPLIED);
  }
}
