package dev.quoin.kv.tck;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A model of atomic writes that may fail. Each batch replaces one group of keys with a new
 * generation: it puts half of the keys and deletes the others. A group must always hold exactly one
 * generation, which is no older than the last one that was acknowledged or read.
 */
final class BatchLedger {
  static final String KEYSPACE = "batches";
  static final int GROUPS = 16;

  private final int keys;
  private final int[] certain = new int[GROUPS];
  private final int[] possible = new int[GROUPS];

  /** Creates the model of an empty store, for batches of this many keys. */
  BatchLedger(int keys) {
    this.keys = keys;
  }

  /** Returns the next batch of a group. */
  Batch next(int group) {
    return batch(group, possible[group] + 1);
  }

  /** Runs a call that writes the group's {@link #next} batch. Allocates nothing itself. */
  void write(int group, Runnable call) {
    possible[group]++;
    try {
      call.run();
      certain[group] = possible[group];
    } catch (KvException e) {
      if (e.outcome() == Outcome.NOT_APPLIED) {
        possible[group]--;
      }
      throw e;
    }
  }

  /** Checks that every batch is whole or absent, both to scans and to point reads. */
  void check(Kv kv) {
    Keyspace keyspace = kv.keyspace(KEYSPACE);
    for (int group = 0; group < GROUPS; group++) {
      Map<Bytes, Bytes> found = contents(keyspace, Scan.prefix(utf8(group + "/")));
      int generation = certain[group];
      while (generation <= possible[group] && !found.equals(expected(group, generation))) {
        generation++;
      }
      if (generation > possible[group]) {
        throw new AssertionError(
            "a batch is partial or lost: group %s has %s keys of generations %s (expected: %s keys of one generation from %s to %s)"
                .formatted(
                    group,
                    found.size(),
                    found.values().stream()
                        .map(value -> value.toUtf8().strip())
                        .distinct()
                        .toList(),
                    keys / 2,
                    certain[group],
                    possible[group]));
      }
      certain[group] = generation;
      for (int i = 0; i < keys; i++) {
        Bytes key = key(group, i);
        if (!keyspace.get(key).map(Entry::value).equals(Optional.ofNullable(found.get(key)))) {
          throw new AssertionError("a get and a scan disagree about " + key);
        }
      }
    }
  }

  static Map<Bytes, Bytes> contents(Keyspace keyspace, Scan scan) {
    Map<Bytes, Bytes> found = new HashMap<>();
    new ScanIterator(keyspace, scan)
        .forEachRemaining(entry -> found.put(entry.key(), entry.value()));
    return found;
  }

  private Map<Bytes, Bytes> expected(int group, int generation) {
    Map<Bytes, Bytes> entries = new HashMap<>();
    Bytes value = utf8(generation + " ".repeat(200));
    for (int i = generation % 2; generation > 0 && i < keys; i += 2) {
      entries.put(key(group, i), value);
    }
    return entries;
  }

  private Batch batch(int group, int generation) {
    Map<Bytes, Bytes> entries = expected(group, generation);
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < keys; i++) {
      Bytes key = key(group, i);
      Bytes value = entries.get(key);
      if (value == null) {
        batch.delete(key);
      } else {
        batch.put(key, value, i % 3 == 0 ? Expiry.after(Duration.ofDays(365)) : Expiry.NEVER);
      }
    }
    return batch.build();
  }

  private static Bytes key(int group, int number) {
    return utf8(group + "/" + number);
  }

  /** Returns the ledger as one line for {@link #parse}. */
  String format() {
    return keys
        + IntStream.range(0, GROUPS)
            .mapToObj(group -> " " + certain[group] + " " + possible[group])
            .collect(Collectors.joining());
  }

  static BatchLedger parse(String line) {
    Scanner numbers = new Scanner(line);
    BatchLedger ledger = new BatchLedger(numbers.nextInt());
    for (int group = 0; group < GROUPS; group++) {
      ledger.certain[group] = numbers.nextInt();
      ledger.possible[group] = numbers.nextInt();
    }
    return ledger;
  }
}
