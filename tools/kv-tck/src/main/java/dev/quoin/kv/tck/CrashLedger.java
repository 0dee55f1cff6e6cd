package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the writes that a killed process acknowledged, and checks the recovered data.
 *
 * <p>Each thread writes synchronously to keys that no other thread uses. A key must therefore hold
 * the result of its last acknowledged durable write, or of any later write: one with durability
 * NONE, or the one in flight. A write is durable if it used BUFFERED or SYNC, or preceded an
 * acknowledged {@code sync}. NONE guarantees only atomic batches and uncorrupted values; a later
 * NONE write may survive without an earlier one.
 */
final class CrashLedger {
  private final int[] acknowledged = new int[CrashPlan.THREADS];
  private int created = -1;
  private int dropped = -1;
  private int copied = -1;

  /** The data recovered after the previous crash, all of which is durable by now. */
  private final Map<CrashKey, Bytes> base;

  CrashLedger(Map<CrashKey, Bytes> base) {
    this.base = base;
  }

  /** Records one line of output from {@link CrashChild}. */
  void acknowledge(String line) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "T" -> acknowledged[Integer.parseInt(words[1])] = Integer.parseInt(words[2]);
      case "MADE" -> created = Integer.parseInt(words[1]);
      case "DROPPED" -> dropped = Integer.parseInt(words[1]);
      case "COPIED" -> copied = Integer.parseInt(words[1]);
      default -> throw new AssertionError("unexpected output from the child process: " + line);
    }
  }

  /** Returns the number of the last checkpoint that was acknowledged, or -1. */
  int copied() {
    return copied;
  }

  /** Returns how many writes were acknowledged. */
  int writes() {
    int sum = 0;
    for (int turns : acknowledged) {
      sum += turns;
    }
    return sum;
  }

  /** Checks the recovered data and returns it as the base for the next run. */
  Map<CrashKey, Bytes> check(CrashPlan plan, StorageEngine engine) {
    Map<CrashKey, Bytes> found = read(engine);
    Map<CrashKey, List<Optional<Bytes>>> allowed = new TreeMap<>();
    base.forEach((key, value) -> allowed.put(key, new ArrayList<>(List.of(Optional.of(value)))));
    for (int thread = 0; thread < CrashPlan.THREADS; thread++) {
      allow(plan, thread, allowed);
    }
    allowed.forEach((key, states) ->
        assertThat(states.contains(Optional.ofNullable(found.get(key))))
            .as("%s holds %s, but the allowed values are %s", key, found.get(key), states)
            .isTrue());
    assertThat(allowed.keySet()).as("keys ever written").containsAll(found.keySet());
    assertBatchesAtomic(found);
    assertTables(engine);
    return found;
  }

  /** Adds the values that one thread's writes allow, including the write in flight. */
  private void allow(CrashPlan plan, int thread, Map<CrashKey, List<Optional<Bytes>>> allowed) {
    int last = acknowledged[thread];
    int synced = last;
    while (synced > 0 && plan.operation(thread, synced).kind() != CrashOperation.Kind.SYNC) {
      synced--;
    }
    for (int turn = 1; turn <= Math.min(last + 1, plan.turns()); turn++) {
      CrashOperation operation = plan.operation(thread, turn);
      boolean isDurable =
          turn <= synced || (turn <= last && operation.durability() != Durability.NONE);
      operation
          .effects()
          .forEach((key, state) -> {
            List<Optional<Bytes>> states =
                allowed.computeIfAbsent(key, unseen -> new ArrayList<>(List.of(Optional.empty())));
            if (isDurable) {
              states.clear();
            }
            states.add(state);
          });
    }
  }

  private static Map<CrashKey, Bytes> read(StorageEngine engine) {
    Map<CrashKey, Bytes> found = new TreeMap<>();
    for (String name : CrashOperation.TABLES) {
      Table table = engine.table(name);
      for (Samples.Pair pair : Samples.pairs(engine, table)) {
        assertThat(engine.get(table, pair.key()))
            .as("get compared with scan")
            .isEqualTo(pair.value());
        found.put(new CrashKey(name, pair.key()), pair.value());
      }
    }
    return found;
  }

  private static void assertBatchesAtomic(Map<CrashKey, Bytes> found) {
    found.forEach((key, value) -> {
      if (key.key().startsWith(Bytes.utf8("pair-"))) {
        String other = key.table().equals("a") ? "b" : "a";
        assertThat(found.get(new CrashKey(other, key.key())))
            .as("%s in table %s, which the same batch wrote", key, other)
            .isEqualTo(value);
      }
    });
  }

  /** Checks that a checkpoint is intact and has no partial batch; its age is not checked. */
  static void checkCopy(StorageEngine copy) {
    assertBatchesAtomic(read(copy));
    copy.verify();
  }

  private void assertTables(StorageEngine engine) {
    if (dropped >= 0) {
      assertThat(engine.tableNames()).as("tables after a drop").doesNotContain("extra-" + dropped);
    }
    if (created >= 0) {
      String last = "extra-" + created;
      assertThat(engine.tableNames()).as("tables after a create").contains(last);
      @Nullable Bytes value = engine.get(engine.table(last), Bytes.utf8("n"));
      assertThat(value).as("the entry in table %s", last).isEqualTo(Bytes.utf8("" + created));
    }
  }
}
