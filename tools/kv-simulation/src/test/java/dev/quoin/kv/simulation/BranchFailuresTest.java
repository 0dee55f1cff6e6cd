package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests transactions across shards in which a step of one branch cannot be executed. */
@Tag("simulation")
class BranchFailuresTest {
  private static final String NAME = Kv.DEFAULT_KEYSPACE;

  @Test
  void failingStepMattersOnlyIfTheComparisonsSelectItsBranch() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 4)) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(NAME);
      // The pairs of keys fall into the shards in every order.
      for (int i = 0; i < 16; i++) {
        Bytes text = utf8("text-" + i);
        Bytes guard = utf8("guard-" + i);
        keyspace.put(text, utf8("no number"));
        TransactionRequest request =
            TransactionRequest.builder()
                .ifAbsent(NAME, guard)
                .then(Operation.increment(NAME, text, 1), Operation.put(NAME, guard, text))
                .otherwise(Operation.delete(NAME, text))
                .build();

        assertThat(ClusterOperations.failure(() -> kv.transact(request)).code())
            .isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(keyspace.putIfAbsent(guard, guard)).isPresent();
        assertThat(kv.transact(request).succeeded()).isFalse();
        assertThat(keyspace.get(text)).isEmpty();
      }
    }
  }

  @Test
  void oversizedKeyIsRejectedInTheBranchThatIsNotExecuted() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 4)) {
      TransactionRequest.Builder request =
          TransactionRequest.builder().otherwise(Operation.get(NAME, utf8("x".repeat(481))));
      for (int i = 0; i < 16; i++) {
        request.then(Operation.get(NAME, utf8("key-" + i)));
      }

      assertThat(ClusterOperations.failure(() -> cluster.client().transact(request.build())).code())
          .isEqualTo(ErrorCode.TOO_LARGE);
    }
  }
}
