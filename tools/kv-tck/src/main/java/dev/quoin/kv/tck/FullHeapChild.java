package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The process in which {@link AgingTck} exhausts the heap. It frees memory after a batch has failed
 * and takes some back after one has succeeded, so that batches run out of memory late in the write
 * path. Background tasks run on real threads meanwhile. Finally it prints its ledger and waits to
 * be killed.
 */
final class FullHeapChild {
  private static final int KEYS_PER_BATCH = 200;
  private static final int CRUMB_BYTES = 1024;
  private static final int CRUMBS = 1024;

  /** Limits a round, because nearly every allocation in it causes a full collection. */
  private static final long FULL_NANOS = 2_000_000_000L;

  private final BatchLedger ledger = new BatchLedger(KEYS_PER_BATCH);

  /** Begins with the crumbs, which are freed gradually. */
  private final @Nullable Object[] ballast = new Object[4 * CRUMBS];

  private int failures;

  private FullHeapChild() {}

  /** Takes the subclass of the kit and a directory, and reads a seed and a number of rounds. */
  public static void main(String[] arguments) throws Exception {
    Scanner in = new Scanner(System.in, StandardCharsets.UTF_8);
    FullHeapChild child = new FullHeapChild();
    child.run(
        AgingTck.instantiate(arguments[0]),
        Path.of(arguments[1]),
        new SplittableRandom(in.nextLong()),
        in.nextInt());
    System.out.println(child.ledger.format());
    System.in.transferTo(OutputStream.nullOutputStream());
  }

  private void run(AgingTck kit, Path directory, SplittableRandom random, int rounds)
      throws InterruptedException {
    for (int round = 0; round < rounds; ) {
      ErrorPlatform files = new ErrorPlatform(Platform.system(), 0, Set.of());
      Kv kv = kit.open(directory, Platform.system().withFiles(files.platform().files()));
      ledger.check(kv);
      ErrorRecoveryCheck recoveryCheck = new ErrorRecoveryCheck(kv, ledger, () -> {});
      Callable<Boolean> resumes = () -> recoveryCheck.check(files::fileBytes);
      // Warms up every path: the JVM never retries a class whose initialization ran out of memory.
      ledger.write(0, prepare(kv)[0]);
      assertThat(ErrorTrials.onNewThread(resumes)).as("the store runs without errors").isTrue();
      do {
        writeWithFullHeap(prepare(kv), random);
        round++;
      } while (ErrorTrials.onNewThread(resumes) && round < rounds);
      if (round < rounds) {
        ErrorTrials.close(kv, false);
      }
    }
    assertThat(failures).as("batches that ran out of memory").isPositive();
  }

  private Runnable[] prepare(Kv kv) {
    Keyspace keyspace = kv.keyspace(BatchLedger.KEYSPACE);
    Runnable[] writes = new Runnable[BatchLedger.GROUPS];
    for (int group = 0; group < writes.length; group++) {
      Batch batch = ledger.next(group);
      writes[group] = () -> keyspace.batch(batch);
    }
    return writes;
  }

  private void writeWithFullHeap(Runnable[] writes, SplittableRandom random) {
    int minStep = random.nextInt(8, 32);
    // Resolves the classes that are needed with a full heap, because that takes memory too.
    ballast[CRUMBS] =
        List.of(
            KvException.class,
            OutOfMemoryError.class,
            InternalError.class,
            Math.class,
            Outcome.NOT_APPLIED);
    try {
      long began = System.nanoTime();
      fillHeap();
      int free = CRUMBS / 16;
      int step = free;
      for (int group = 0; group < writes.length; group++) {
        leaveFree(free);
        try {
          ledger.write(group, writes[group]);
          if (free == 0) {
            fillHeap(); // The store has released memory, such as its history.
          }
          step = Math.max(step / 2, minStep);
          free = Math.max(0, free - step);
        } catch (OutOfMemoryError | InternalError | KvException e) {
          // The JDK wraps the error in an InternalError if it occurs while a lambda is linked.
          failures++;
          free = Math.min(CRUMBS, free + step);
          if (System.nanoTime() - began > FULL_NANOS) {
            return;
          }
        }
      }
    } finally {
      Arrays.fill(ballast, null);
    }
  }

  private void leaveFree(int crumbs) {
    Arrays.fill(ballast, 0, crumbs, null);
    try {
      for (int i = CRUMBS - 1; i >= crumbs; i--) {
        if (ballast[i] == null) {
          ballast[i] = new byte[CRUMB_BYTES];
        }
      }
    } catch (OutOfMemoryError e) {
      // The store has taken the memory, so the heap is full already.
    }
  }

  private void fillHeap() {
    leaveFree(0);
    int used = CRUMBS;
    while (used < ballast.length && ballast[used] != null) {
      used++;
    }
    for (int size = 64 << 10; size >= CRUMB_BYTES && used < ballast.length; ) {
      try {
        ballast[used] = new byte[size];
        used++;
      } catch (OutOfMemoryError e) {
        size /= 32;
      }
    }
  }
}
