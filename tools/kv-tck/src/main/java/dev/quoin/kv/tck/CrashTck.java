package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The crash recovery kit for storage engines. Child processes write to the engine, report the
 * acknowledged writes, and are killed at random moments and at specific crash points. The kit then
 * opens the directory and checks the recovered data. Subclass it like {@link StorageEngineTck}.
 *
 * <p>{@code -Dquoin.crash.rounds=300} runs more rounds. {@code -Dquoin.tck.seed=…} repeats the
 * random choices, but not the thread scheduling. Killing a process leaves the page cache intact, so
 * this kit does not test power loss; {@link PowerLossTck} does.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
public abstract class CrashTck {
  private static final List<CrashPoint> POINTS = List.of(CrashPoint.values());
  private static final int CREATION_ROUNDS = 2;

  @TempDir Path scratch;

  /** Constructor for subclasses. */
  protected CrashTck() {}

  /** Returns the factory of the engine under test; see {@link StorageEngineTck#factory}. */
  protected abstract StorageEngineFactory factory();

  /** Returns the settings with which engines are opened. Empty by default. */
  protected Map<String, String> settings() {
    return Map.of();
  }

  private EngineUnderTest subject() {
    return new EngineUnderTest(getClass(), factory(), settings(), List.of());
  }

  @Test
  void acknowledgedWritesSurviveRepeatedCrashes() {
    SplittableRandom random = new SplittableRandom(Seeds.next("crash"));
    Path home = scratch.resolve("engine");
    Map<CrashKey, Bytes> base = new TreeMap<>();
    for (int round = 0; round < rounds(POINTS.size()); round++) {
      CrashPoint point = POINTS.get(round % POINTS.size());
      CrashPlan plan = CrashPlan.random(home, round, point, random);
      try {
        base = crashAndCheck(plan, base, round);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("round " + round + ", " + plan + ": " + e, e);
      }
    }
  }

  @Test
  void anEngineRecoversFromACrashDuringCreation() {
    SplittableRandom random = new SplittableRandom(Seeds.next("crash during creation"));
    for (int round = 0; round < rounds(CREATION_ROUNDS); round++) {
      CrashPoint point = round % 2 == 0 ? CrashPoint.FILE_OPERATION : CrashPoint.OPENING;
      int at = round % 2 == 0 ? 1 + random.nextInt(25) : random.nextInt(30_000);
      CrashPlan plan =
          new CrashPlan(
              scratch.resolve("first-" + round),
              random.nextLong(),
              CrashOperation.Mix.ALL,
              point,
              at,
              20);
      try {
        crashAndCheck(plan, new TreeMap<>(), 0);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("round " + round + ", " + plan + ": " + e, e);
      }
    }
  }

  private static int rounds(int defaultRounds) {
    return Seeds.rounds("quoin.crash.rounds", defaultRounds);
  }

  /** Returns the recovered data. {@code round} counts the earlier crashes in this directory. */
  private Map<CrashKey, Bytes> crashAndCheck(CrashPlan plan, Map<CrashKey, Bytes> base, int round) {
    CrashLedger ledger = new CrashLedger(base);
    runUntilKilled(plan, ledger, plan.directory().resolveSibling("errors-" + plan.seed()));
    EngineEvents events = new EngineEvents();
    Map<CrashKey, Bytes> found;
    try (StorageEngine engine = subject().open(plan.directory(), events)) {
      engine.verify();
      found = ledger.check(plan, engine);
      assertStillWorks(engine, round);
    }
    assertThat(events.failures()).isEmpty();
    if (ledger.copied() >= 0) {
      Path copy = plan.checkpoint(ledger.copied());
      try (StorageEngine engine = subject().open(copy, events)) {
        CrashLedger.checkCopy(engine);
      }
    }
    return found;
  }

  /** Runs a child process until it is killed, and records the writes that it acknowledged. */
  private void runUntilKilled(CrashPlan plan, CrashLedger ledger, Path errors) {
    try (ChildJvm child =
        ChildJvm.startToKill(List.of(), CrashChild.class, plan.asArguments(subject()), errors)) {
      String line = child.receiveOrEnd();
      while (line != null) {
        if (line.equals(CrashChild.END)) {
          child.kill();
        } else {
          ledger.acknowledge(line);
          if (plan.point() == CrashPoint.ANYWHERE && ledger.writes() == plan.at()) {
            child.kill();
          }
        }
        line = child.receiveOrEnd();
      }
      assertThat(child.awaitEnd())
          .as("child exit status after %s writes; stderr: %s", ledger.writes(), child.errors())
          .isEqualTo(ChildJvm.KILLED);
    }
  }

  /** Checks that the recovered engine can still write, sync, drop tables and compact. */
  private static void assertStillWorks(StorageEngine engine, int round) {
    Table after = engine.table("after");
    Bytes key = Bytes.utf8("round-" + round);
    engine.put(after, key, key, Durability.SYNC);
    assertThat(engine.get(after, key)).isEqualTo(key);
    for (int i = 0; i < round; i++) {
      Bytes earlier = Bytes.utf8("round-" + i);
      assertThat(engine.get(after, earlier)).as("%s", earlier).isEqualTo(earlier);
    }
    for (String name : engine.tableNames()) {
      if (name.startsWith("extra-")) {
        engine.dropTable(engine.table(name));
      }
    }
    if (round % 3 == 0) {
      engine.compact();
    }
  }
}
