package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The child process of {@link PowerLossTck}. It opens the engine, reports how many writes of each
 * thread survived, and continues writing from there. Each write stores the thread's next sequence
 * number in both tables; its value records the progress of all threads when it began.
 */
final class PowerLossChild {
  static final int THREADS = 3;
  static final List<String> TABLES = List.of("a", "b");

  private static final int FAILED = 3;

  private final StorageEngine engine;
  private final AtomicIntegerArray done = new AtomicIntegerArray(THREADS);

  private PowerLossChild(StorageEngine engine) {
    this.engine = engine;
  }

  /**
   * Takes the directory, a seed, the writes for each sync, and the result of {@link
   * EngineUnderTest#asArguments}.
   */
  public static void main(String[] arguments) {
    try {
      CrashChild.watchParent();
      report("OPENING");
      EngineUnderTest subject = EngineUnderTest.fromArguments(arguments, 3);
      StorageEngine engine = subject.open(Path.of(arguments[0]), StorageListener.NONE);
      new PowerLossChild(engine).run(Long.parseLong(arguments[1]), Integer.parseInt(arguments[2]));
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Checks that no write survived without its predecessors; returns the count per thread. */
  static int[] count(StorageEngine engine) {
    int[] found = new int[THREADS];
    int[] needed = new int[THREADS];
    for (String name : TABLES) {
      Table table = engine.table(name);
      int[] here = new int[THREADS];
      for (Samples.Pair pair : Samples.pairs(engine, table)) {
        String[] key = pair.key().toUtf8().split("-", -1);
        int thread = Integer.parseInt(key[0]);
        if (Integer.parseInt(key[1]) != here[thread]++) {
          throw new AssertionError(
              "table %s has a gap: found key %s, but expected number %s"
                  .formatted(name, pair.key(), here[thread] - 1));
        }
        String[] before = pair.value().toUtf8().split(" ", -1);
        for (int other = 0; other < THREADS; other++) {
          needed[other] = Math.max(needed[other], Integer.parseInt(before[other]));
        }
      }
      if (name.equals(TABLES.get(0))) {
        found = here;
      } else if (!Arrays.equals(found, here)) {
        throw new AssertionError("the tables differ: a batch was applied partially");
      }
    }
    for (int thread = 0; thread < THREADS; thread++) {
      if (found[thread] < needed[thread]) {
        throw new AssertionError(
            "found %s writes of thread %s, but later writes show that %s had completed"
                .formatted(found[thread], thread, needed[thread]));
      }
    }
    return found;
  }

  private void run(long seed, int syncEvery) {
    int[] found = count(engine);
    report("FOUND " + found[0] + " " + found[1] + " " + found[2]);
    for (int thread = 0; thread < THREADS; thread++) {
      done.set(thread, found[thread]);
      int number = thread;
      new Thread(
              () -> {
                try {
                  write(number, syncEvery, new SplittableRandom(seed + number));
                } catch (RuntimeException | Error e) {
                  fail(e);
                }
              })
          .start();
    }
  }

  private void write(int thread, int syncEvery, SplittableRandom random) {
    try (WriteBatch batch = engine.newBatch()) {
      while (true) {
        int next = done.get(thread);
        Bytes key = Bytes.utf8(String.format(Locale.ROOT, "%d-%08d", thread, next));
        String filler = "x".repeat(random.nextInt(random.nextInt(10) == 0 ? 9000 : 300));
        Bytes value =
            Bytes.utf8("%s %s %s %s".formatted(done.get(0), done.get(1), done.get(2), filler));
        batch.clear();
        for (String table : TABLES) {
          batch.put(engine.table(table), key, value);
        }
        boolean synced = random.nextInt(syncEvery) == 0;
        engine.write(batch, synced ? Durability.SYNC : Durability.BUFFERED);
        done.set(thread, next + 1);
        report((synced ? "SYNCED " : "WROTE ") + thread + " " + (next + 1));
      }
    }
  }

  private static synchronized void report(String line) {
    System.out.println(line);
    System.out.flush();
  }

  private static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(FAILED);
  }
}
