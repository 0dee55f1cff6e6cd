package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Injects one {@link Error} per trial into an {@link ErrorScript}, until the script reaches no new
 * point. Each trial checks the running store, and the next one checks it after reopening.
 */
final class ErrorTrials {
  private static final int KEYS_PER_BATCH = 8;

  /** How long trials continue after the first failure, to report further ones with it. */
  private static final Duration SEARCH_TIME = Duration.ofMinutes(1);

  private final AgingTck kit;
  private final SplittableRandom random;
  private final int depth = Math.max(2, Seeds.rounds("quoin.error.depth", 4));
  private final Set<String> visited = new HashSet<>();
  private Duration now = Duration.ofDays(20_000);
  private @Nullable Error lastError;
  private int stopped;

  ErrorTrials(AgingTck kit, long seed) {
    this.kit = kit;
    this.random = new SplittableRandom(seed);
  }

  void run(Path directory) throws InterruptedException {
    List<AssertionError> failures = new ArrayList<>();
    long firstFailure = 0;
    while (failures.isEmpty() || System.nanoTime() - firstFailure < SEARCH_TIME.toNanos()) {
      lastError = null;
      try {
        runAll(directory.resolve("store-" + failures.size()));
        break;
      } catch (RuntimeException | AssertionError e) {
        firstFailure = failures.isEmpty() ? System.nanoTime() : firstFailure;
        failures.add(
            new AssertionError(
                (lastError == null ? "no error" : lastError) + "\n    " + e.getMessage(), e));
        if (lastError == null) {
          break;
        }
      }
    }
    System.out.println(
        "[tck] injected %s errors; %s stopped the store".formatted(visited.size(), stopped));
    if (!failures.isEmpty()) {
      AssertionError all =
          new AssertionError(
              failures.size()
                  + " trials failed:\n"
                  + failures.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")));
      failures.forEach(all::addSuppressed);
      throw all;
    }
    assertThat(visited).as("calls of the platform that the kit passed to open").isNotEmpty();
  }

  private void runAll(Path store) throws InterruptedException {
    BatchLedger ledger = new BatchLedger(KEYS_PER_BATCH);
    int known;
    do {
      known = visited.size();
      trial(store, ledger);
    } while (visited.size() > known);
  }

  private void trial(Path store, BatchLedger ledger) throws InterruptedException {
    VirtualTime time = new VirtualTime(random.nextLong());
    time.advance(now);
    ErrorPlatform errors = new ErrorPlatform(time.platform(), depth, visited);
    Kv kv = onNewThread(() -> kit.open(store, errors.platform()));
    boolean closesCleanly = false;
    try {
      ErrorRecoveryCheck recoveryCheck =
          onNewThread(() -> {
            ledger.check(kv);
            ErrorRecoveryCheck check =
                new ErrorRecoveryCheck(kv, ledger, () -> time.advance(Duration.ofSeconds(1)));
            errors.arm(random.nextBoolean() ? OutOfMemoryError::new : StackOverflowError::new);
            new ErrorScript(kit, kv, ledger, time, errors).run();
            return check;
          });
      boolean resumed = onNewThread(() -> recoveryCheck.check(errors::fileBytes));
      assertThat(resumed || errors.thrown() != null).as("the store runs without errors").isTrue();
      stopped += resumed ? 0 : 1;
      if (random.nextBoolean()) {
        errors.freezeFiles();
      } else {
        closesCleanly = resumed;
      }
    } finally {
      lastError = errors.thrown() == null ? lastError : errors.thrown();
      now = Duration.ofNanos(time.nanos()).plusMinutes(1);
      close(kv, closesCleanly);
    }
  }

  static void close(Kv kv, boolean mustSucceed) throws InterruptedException {
    onNewThread(() -> {
      try {
        kv.close();
      } catch (KvException e) {
        if (mustSucceed) {
          throw e;
        }
      }
      return true;
    });
  }

  /** Runs work with a timeout, on a thread that cannot reenter a lock that another has leaked. */
  static <T> T onNewThread(Callable<T> work) throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task, "tck-error-trial");
    thread.setDaemon(true);
    thread.start();
    try {
      return task.get(2L * Awaits.patienceSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(String.valueOf(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("the store hangs at " + Arrays.toString(thread.getStackTrace()), e);
    }
  }
}
