package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions whose last attempt ends just before their timeout. */
@Tag("simulation")
class EndlessConflictsTest {
  private static final Bytes KEY = utf8("balance");

  private final ClusterDriver cluster = ClusterOperations.start(3, 1);
  private final Kv kv = cluster.client();
  private final Keyspace rival = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
  private int attempts;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Runs a transaction whose attempt after the conflicts ends with this much time left. */
  private void debit(int conflicts, Duration left) {
    rival.increment(KEY, 1);
    long endNanos =
        cluster.world().time().nanos() + ClusterDriver.CLIENT_TIMEOUT.minus(left).toNanos();
    kv.inTransaction(tx -> {
      assertThat(tx.get(Kv.DEFAULT_KEYSPACE, KEY)).isPresent();
      if (attempts++ < conflicts) {
        rival.increment(KEY, 1);
      } else {
        cluster.run(Duration.ofNanos(endNanos - cluster.world().time().nanos()));
      }
      tx.increment(Kv.DEFAULT_KEYSPACE, KEY, -1);
    });
  }

  private String balance() {
    return rival.get(KEY).orElseThrow().value().toUtf8();
  }

  @Test
  void commitAfterAConflictIsNotSentTooLateForItsResponse() {
    KvException failure =
        catchThrowableOfType(KvException.class, () -> debit(2, Duration.ofMillis(1)));

    assertThat(failure.code()).isEqualTo(ErrorCode.CONFLICT);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(failure).hasMessageContaining("balance");
    assertThat(balance()).isEqualTo("3");
  }

  @Test
  void laterAttemptMayUseMostOfTheTimeout() {
    debit(2, Duration.ofMillis(300));
    assertThat(balance()).isEqualTo("2");
  }

  @Test
  void firstAttemptMayUseTheWholeTimeout() {
    debit(0, Duration.ofMillis(200));
    assertThat(balance()).isEqualTo("0");
  }
}
