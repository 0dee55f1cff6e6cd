package dev.quoin.kv.client.batching;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.spi.internal.ValidatedReads;
import dev.quoin.kv.spi.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class GetBatchingTest {
  private static final Request VALIDATED = new Request.Get("k", utf8("a"), ValidatedReads.OPTIONS);
  private static final Request PLAIN =
      new Request.Get("k", utf8("b"), ReadOptions.of(Consistency.LINEARIZABLE));

  private static Consistency levelAtTheLeader(Request... gets) {
    return ValidatedReads.forLeader(
            new GetBatching(BatcherOptions.defaults()).combine(List.of(gets)))
        .consistency();
  }

  @Test
  void batchSkipsTheQuorumRoundOnlyIfACommitValidatesEachGet() {
    assertThat(levelAtTheLeader(VALIDATED, VALIDATED)).isEqualTo(Consistency.SEQUENTIAL);
    assertThat(levelAtTheLeader(VALIDATED, PLAIN, VALIDATED)).isEqualTo(Consistency.LINEARIZABLE);
    assertThat(levelAtTheLeader(PLAIN, VALIDATED)).isEqualTo(Consistency.LINEARIZABLE);
  }
}
