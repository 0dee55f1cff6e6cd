package dev.quoin.kv.cluster.shard.space;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.space.Fullness.Use;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final int DATA = 1;
  private static final int LOCKS = 2;
  private static final Use EMPTY_DISK = new Use(0, 1L << 40, 1 << 20);

  private final Admission admission = new Admission("n1", keyspace -> keyspace == LOCKS);

  private void reportMemory(String node, long usedBytes) {
    admission.report(node, new Fullness(Use.ofMemory(usedBytes, 64_000), EMPTY_DISK));
  }

  /** Returns the code with which a put is rejected, or null. Only the key "old" exists. */
  private @Nullable ErrorCode put(int keyspace, String key) {
    return put(keyspace, key, false);
  }

  private @Nullable ErrorCode put(int keyspace, String key, boolean isExchange) {
    KvException rejection =
        admission.admit(
            1,
            List.of("n2", "n3"),
            (number, stored) -> stored.equals(utf8("old")),
            Submission.of(new PutOperation(keyspace, utf8(key), utf8("v"), Condition.ALWAYS, 0))
                .asExchange(isExchange));
    return rejection == null ? null : rejection.code();
  }

  @Test
  void newKeysBetweenTwoReportsStayWithinThisNodesShareOfTheSpareMemory() {
    reportMemory("n1", 0);
    reportMemory("n3", 0);
    reportMemory("n2", 60_320);

    // 3,680 spare bytes and half of the headroom, in six shares, at 64 bytes per key.
    for (int i = 0; i < 20; i++) {
      assertThat(put(DATA, "new")).isNull();
    }
    assertThat(put(DATA, "new")).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(put(DATA, "old")).isNull();

    reportMemory("n2", 61_600);
    assertThat(put(DATA, "new")).isNull();
  }

  @Test
  void exchangesArePacedAndStopAtHalfOfTheHeadroom() {
    reportMemory("n2", 67_900);
    assertThat(put(DATA, "new")).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(put(DATA, "new", true)).isNull();
    assertThat(put(DATA, "new", true)).isEqualTo(ErrorCode.OVERLOADED);

    reportMemory("n2", 68_000);
    assertThat(put(DATA, "new", true)).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(put(LOCKS, "new")).isNull();
  }

  @Test
  void essentialKeyspaceMayUseMostOfTheHeadroom() {
    reportMemory("n2", 69_999);
    assertThat(put(DATA, "new")).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(put(LOCKS, "new")).isNull();

    reportMemory("n2", 70_000);
    assertThat(put(LOCKS, "new")).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(put(DATA, "old")).isNull();
  }

  @Test
  void fullNodeRejectsNothingIfItHoldsNoReplicaIsDownOrStopsReporting() {
    reportMemory("n4", 65_000);
    assertThat(put(DATA, "new")).isNull();

    reportMemory("n2", 65_000);
    admission.retain(Set.of("n3", "n4"));
    assertThat(put(DATA, "new")).isNull();

    reportMemory("n3", 65_000);
    admission.report("n3", null);
    assertThat(put(DATA, "new")).isNull();
  }

  @Test
  void exhaustedDiskRejectsWritesOnlyOnItsOwnNode() {
    Fullness exhausted = new Fullness(Use.UNLIMITED, new Use(1_101, 1_000, 100));
    admission.report("n2", exhausted);
    assertThat(put(DATA, "new")).isNull();

    admission.report("n1", exhausted);
    assertThat(put(DATA, "new")).isEqualTo(ErrorCode.NO_SPACE);
  }

  @Test
  void secondSnapshotTransferWaitsUnlessBothCopiesOfAnIndexFit() {
    reportMemory("n1", 54_000);
    assertThat(admission.tryReserveCopy(20_000)).isTrue();
    assertThat(admission.tryReserveCopy(4_000)).isFalse();

    admission.releaseCopy(20_000);
    assertThat(admission.tryReserveCopy(4_000)).isTrue();
    assertThat(admission.tryReserveCopy(4_000)).isTrue();
  }

  @Test
  void overwriteIsAdmittedIfItsNodeBecomesFullMeanwhile() {
    Fullness full = new Fullness(Use.ofMemory(65_000, 64_000), Use.UNLIMITED);
    AtomicReference<Runnable> meanwhile = new AtomicReference<>();
    Admission racing =
        new Admission(
            "n1",
            keyspace -> {
              meanwhile.get().run();
              return false;
            });
    meanwhile.set(() -> racing.report("n1", full));
    PutOperation put = new PutOperation(DATA, utf8("old"), utf8("v"), Condition.ALWAYS, 0);

    assertThat(racing.admit(1, List.of(), (keyspace, key) -> true, Submission.of(put))).isNull();
  }
}
