package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A snapshot serves only the user who has opened it, and only the ranges that it was opened for.
 */
class SnapshotOwnerTest {
  @TempDir Path directory;

  private static RequestContext as(String user) {
    long deadline = Platform.system().clock().nanos() + Duration.ofMinutes(1).toNanos();
    return new RequestContext(
        deadline, 0, 0, 0, user, null, null, 0, 0, RequestContext.NO_STAMP, false);
  }

  private EmbeddedKv open() {
    return EmbeddedKv.open(
        new ReferenceEngineFactory()
            .open(directory, Platform.system(), StorageListener.NONE, Map.of()));
  }

  @Test
  void oneUserCannotTakeEverySnapshot() {
    try (EmbeddedKv kv = open()) {
      EmbeddedSnapshots snapshots = new EmbeddedSnapshots(kv.store());
      Request open =
          new Request.OpenSnapshot(
              List.of(new Request.OpenSnapshot.Part("orders", KeyRange.all())), 60_000);
      for (int i = 0; i < 112; i++) {
        snapshots.execute(as("ann"), open);
      }

      assertThat(
              catchThrowableOfType(KvException.class, () -> snapshots.execute(as("ann"), open))
                  .code())
          .isEqualTo(ErrorCode.OVERLOADED);
      assertThat(snapshots.execute(as("bob"), open)).isInstanceOf(Response.SnapshotOpened.class);
    }
  }

  @Test
  void rangesCountAgainstTheBudget() {
    HeldSnapshots.Budget budget = HeldSnapshots.Budget.of(new HeapShare(32 << 20));
    KeyRange range = KeyRange.atLeast(Bytes.copyOf(new byte[1_000]));
    List<SnapshotQuery.Part> parts = Collections.nCopies(600, new SnapshotQuery.Part(1, range));
    try (EmbeddedKv kv = open();
        HeldSnapshots held = new HeldSnapshots(Platform.system(), budget, engine -> false)) {
      IntConsumer add =
          number ->
              held.add(
                  new SnapshotQuery.Id(new TransactionId(1, number), ""),
                  new HeldSnapshot(kv.store().engine, parts, keyspace -> null, false, () -> 1),
                  3_600_000);
      add.accept(1);

      assertThat(catchThrowableOfType(KvException.class, () -> add.accept(2)).code())
          .isEqualTo(ErrorCode.OVERLOADED);
    }
    assertThat(budget.usedBytes()).hasValue(0);
  }

  @Test
  void otherUsersAndOtherRangesAreRejected() {
    try (EmbeddedKv kv = open()) {
      kv.keyspace("orders").put(utf8("eu-1"), Bytes.EMPTY);
      EmbeddedSnapshots snapshots = new EmbeddedSnapshots(kv.store());
      KeyRange own = KeyRange.prefix(utf8("eu-"));
      Request open =
          new Request.OpenSnapshot(List.of(new Request.OpenSnapshot.Part("orders", own)), 60_000);
      Bytes token = ((Response.SnapshotOpened) snapshots.execute(as("ann"), open)).snapshot();
      Request count = new Request.ReadSnapshot(token, new Request.Count("orders", own));
      Request all = new Request.ReadSnapshot(token, new Request.Count("orders", KeyRange.all()));

      snapshots.execute(as("bob"), new Request.CloseSnapshot(token));

      assertThat(snapshots.execute(as("ann"), count)).isEqualTo(new Response.Counted(1));
      assertThat(
              catchThrowableOfType(KvException.class, () -> snapshots.execute(as("bob"), count))
                  .code())
          .isEqualTo(ErrorCode.HISTORY_GONE);
      assertThat(
              catchThrowableOfType(KvException.class, () -> snapshots.execute(as("ann"), all))
                  .code())
          .isEqualTo(ErrorCode.FORBIDDEN);
    }
  }
}
