package dev.quoin.kv.tck;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Checks a store after an {@link Error}: it must either resume all of its work, or reject writes
 * with a {@link KvException} until it is reopened. Create an instance before the error.
 */
final class ErrorRecoveryCheck {
  private static final Bytes PROBE = utf8("probe");
  private static final Bytes GARBAGE = Bytes.copyOf(new byte[8 << 10]);
  private static final int GARBAGE_WRITES = 64;

  private final Kv kv;
  private final Keyspace keyspace;
  private final BatchLedger ledger;
  private final Runnable passTime;
  private WatchMirror mirror;

  /** {@code passTime} advances a fake clock, or does nothing with a real one. */
  ErrorRecoveryCheck(Kv kv, BatchLedger ledger, Runnable passTime) {
    this.kv = kv;
    this.keyspace = kv.keyspace(BatchLedger.KEYSPACE);
    this.ledger = ledger;
    this.passTime = passTime;
    keyspace.put(PROBE, Bytes.EMPTY);
    this.mirror = WatchMirror.of(keyspace);
  }

  /**
   * Returns true if the store has resumed, and false if it has stopped.
   *
   * @param fileBytes the size of the files that background compaction is responsible for
   */
  boolean check(LongSupplier fileBytes) throws Exception {
    try {
      ledger.check(kv);
      checkWatches();
      checkExpiry();
      checkCompaction(fileBytes);
      ledger.check(kv);
      return true;
    } catch (KvException e) {
      checkStopped(e);
      return false;
    }
  }

  private void checkWatches() throws Exception {
    // A range deletion needs every lock, so it finds any that was not released.
    keyspace.deleteRange(KeyRange.single(PROBE));
    CompletableFuture<Version> put = keyspace.async().put(PROBE, PROBE);
    await("an asynchronous put to complete", put::isDone);
    join(put);
    Map<Bytes, Bytes> contents = BatchLedger.contents(keyspace, Scan.all());
    await(
        "the watch to deliver every change or to fail",
        () -> mirror.hasEnded() || mirror.entries().equals(contents));
  }

  private void checkExpiry() throws Exception {
    PutOptions expiring = PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(1));
    keyspace.put(PROBE, PROBE, expiring);
    await(
        "a watch to deliver an expiry",
        () -> {
          // Even a new watch may fail, until the store has repaired its history.
          if (mirror.hasEnded()) {
            keyspace.put(PROBE, PROBE);
            mirror = WatchMirror.of(keyspace);
            keyspace.put(PROBE, PROBE, expiring);
          }
          return !mirror.entries().containsKey(PROBE);
        });
  }

  private void checkCompaction(LongSupplier fileBytes) throws Exception {
    long limit = fileBytes.getAsLong() + (long) GARBAGE_WRITES * GARBAGE.length() / 2;
    for (int i = 0; i < GARBAGE_WRITES; i++) {
      keyspace.put(PROBE, GARBAGE);
    }
    await("compaction to free space", () -> fileBytes.getAsLong() <= limit);
  }

  private void checkStopped(KvException failure) {
    if (failure.code().isRetryable() || failure.code() == ErrorCode.DAMAGED) {
      throw new AssertionError("the store neither resumed nor stopped: " + failure, failure);
    }
    passTime.run();
    assertThatThrownBy(() -> keyspace.put(PROBE, PROBE), "a write after %s", failure)
        .isInstanceOf(KvException.class);
  }

  private void await(String what, BooleanSupplier condition) throws Exception {
    try {
      Awaits.until(
          what,
          () -> {
            passTime.run();
            return condition.getAsBoolean();
          });
    } catch (AssertionError e) {
      keyspace.put(PROBE, PROBE); // Throws if the store has stopped meanwhile, which is allowed.
      Thread.getAllStackTraces()
          .forEach(
              (thread, stack) -> System.err.println(thread.getName() + Arrays.toString(stack)));
      throw e;
    }
  }

  /** Waits for a call, and throws its {@link KvException} unwrapped. */
  static void join(CompletableFuture<?> call) {
    try {
      call.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof KvException known ? known : e;
    }
  }
}
