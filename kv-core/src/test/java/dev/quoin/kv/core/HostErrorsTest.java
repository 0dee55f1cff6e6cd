package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded store keeps working after errors that its host application causes. */
class HostErrorsTest {
  private static final Bytes KEY = utf8("a");

  private final VirtualTime time = new VirtualTime(1);

  // How many of the next calls fail. A batch fails after it was written.
  private final AtomicInteger failingReads = new AtomicInteger();
  private final AtomicInteger failingBatches = new AtomicInteger();
  private final AtomicInteger failingSyncs = new AtomicInteger();
  private final AtomicInteger failingSubmissions = new AtomicInteger();

  /** If set, a batch fails with this code before it is written, and so does the next read. */
  private @Nullable ErrorCode rejection;

  private @Nullable KvException readFailure;

  private StorageEngine engine;
  private EmbeddedKv kv;
  private Keyspace keyspace;

  private static void failIfArmed(AtomicInteger failures) {
    if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      throw new OutOfMemoryError("injected");
    }
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        new EngineDecorator(Stores.engine(directory)) {
          @Override
          public @Nullable Bytes get(Table table, Bytes key) {
            failIfArmed(failingReads);
            KvException failure = readFailure;
            if (failure != null) {
              readFailure = null;
              throw failure;
            }
            return super.get(table, key);
          }

          @Override
          public void write(WriteBatch batch, Durability durability) {
            if (rejection != null) {
              readFailure = KvException.notApplied(rejection, "injected");
              throw readFailure;
            }
            super.write(batch, durability);
            failIfArmed(failingBatches);
          }

          @Override
          public void sync() {
            failIfArmed(failingSyncs);
            super.sync();
          }
        };
    Scheduler scheduler =
        new Scheduler() {
          @Override
          public void execute(Runnable task) {
            failIfArmed(failingSubmissions);
            time.execute(task);
          }

          @Override
          public Cancellable schedule(Runnable task, Duration delay) {
            failIfArmed(failingSubmissions);
            return time.schedule(task, delay);
          }
        };
    kv =
        EmbeddedKv.open(
            engine,
            EmbeddedOptions.defaults()
                .durability(Durability.SYNC)
                .platform(time.platform().withScheduler(scheduler)));
    keyspace = kv.keyspace("k");
    keyspace.put(KEY, utf8("0"));
  }

  @AfterEach
  void close() {
    kv.close();
  }

  private void failToWrite() {
    failingBatches.set(1);
    assertThatThrownBy(() -> keyspace.batch(Batch.builder().put(KEY, utf8("1")).build()))
        .isInstanceOf(OutOfMemoryError.class);
  }

  @Test
  void watchNeverSilentlySkipsAWriteThatWasAppliedDespiteAnError() {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      failToWrite();
      assertThat(watch.next(Duration.ZERO).orElseThrow().value()).contains(utf8("1"));
      failingReads.set(1);
      failToWrite();
      time.advance(Duration.ofSeconds(1));
      assertThat(failureOf(() -> watch.next(Duration.ZERO)).code())
          .isEqualTo(ErrorCode.HISTORY_GONE);
    }
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      CompletableFuture.runAsync(() -> keyspace.put(KEY, utf8("2"))).join();
      assertThat(watch.next(Duration.ZERO).orElseThrow().value()).contains(utf8("2"));
    }
  }

  private void failToDelete(ErrorCode code) {
    rejection = code;
    assertThatThrownBy(() -> keyspace.batch(Batch.builder().delete(KEY).build()))
        .isInstanceOf(KvException.class);
    time.advance(Duration.ofSeconds(1));
  }

  @Test
  void aWatchDoesNotMistakeAnUnreadableEntryForADeletedOne() {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      failToDelete(ErrorCode.IO_ERROR);
      assertThatThrownBy(() -> watch.next(Duration.ZERO))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_GONE));
    }
  }

  @Test
  void aWriteToADroppedTableDoesNotEndOtherWatches() {
    Keyspace other = kv.keyspace("other");
    other.put(KEY, utf8("0"));
    try (Watch watch = other.watch(KeyRange.all())) {
      failToDelete(ErrorCode.NOT_FOUND);
      other.put(KEY, utf8("1"));
      assertThat(watch.next(Duration.ZERO).orElseThrow().value()).contains(utf8("1"));
    }
  }

  @Test
  void expirySweepResumesAfterOutOfMemoryErrors() {
    failingSubmissions.set(2);
    keyspace.put(KEY, utf8("1"), PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(10)));
    failingReads.set(2);
    time.advance(Duration.ofSeconds(5));
    assertThat(failingReads).hasValue(0);
    assertThat(engine.get(engine.table("d1"), KEY)).isNull();
  }

  @Test
  void aLeaseIsRenewedAfterItsSchedulerHasThrown() {
    try (Lease lease = kv.lease(Duration.ofSeconds(10))) {
      failingSubmissions.set(1);
      time.advance(Duration.ofSeconds(4));
      assertThat(failingSubmissions).hasValue(0);
      lease.put("k", KEY, utf8("leased"));
      time.advance(Duration.ofMinutes(1));
      assertThat(lease.isValid()).isTrue();
      assertThat(keyspace.get(KEY)).isPresent();
    }
  }

  @Test
  void failedLockAcquisitionOrReleaseLeavesTheLockFree() {
    try (Lease lease = kv.lease(Duration.ofSeconds(10))) {
      Lock lock = lease.lock("job");
      lock.tryLock().orElseThrow().close();
      failingBatches.set(1);
      assertThatThrownBy(lock::tryLock).isInstanceOf(OutOfMemoryError.class);
      Hold hold = lock.tryLock().orElseThrow();
      failingReads.set(1);
      assertThatThrownBy(hold::close).isInstanceOf(OutOfMemoryError.class);
      time.advance(Duration.ofSeconds(4));
      assertThat(lock.tryLock()).isPresent();
    }
  }

  @Test
  void asyncPutCompletesEvenIfTheSchedulerFailsToRunItsCallback() {
    CompletableFuture<?> put = keyspace.async().put(KEY, utf8("1"));
    failingSubmissions.set(10);
    time.advance(Duration.ofSeconds(1));
    assertThat(put).isCompleted();
  }

  @Test
  void idleSessionExpiresEvenAfterOutOfMemoryErrorsInAWriteAndInCleanup() {
    SessionOptions options = SessionOptions.defaults();
    try (StoreService service = StoreService.open(kv, options, SessionListener.NONE)) {
      RequestContext context =
          RequestContext.until(time.nanos() + 1_000_000_000L)
              .withSession(ServedStore.SESSION, 1, 0);
      service.execute(context, new Request.OpenSession(ServedStore.SESSION));
      Request many = new Request.Many(List.of(put("a", "1"), put("b", "1")));
      failingSyncs.set(1);
      assertThatThrownBy(() -> service.execute(context, many)).isInstanceOf(OutOfMemoryError.class);
      KvException retry = failureOf(() -> service.execute(context, put("a", "1")));
      assertThat(retry.code()).isEqualTo(ErrorCode.INTERNAL);
      assertThat(retry.outcome()).isEqualTo(Outcome.IN_DOUBT);

      failingBatches.set(1);
      time.advance(options.idle().multipliedBy(2));
      assertThat(service.sessions()).isZero();
    }
  }
}
