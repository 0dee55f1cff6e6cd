package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.testkit.large.Caller.WORK_PER_KEY;
import static dev.quoin.kv.testkit.large.Caller.entryValue;
import static dev.quoin.kv.testkit.large.Caller.tooLargeIf;
import static dev.quoin.kv.testkit.large.Table.ABSENT;
import static dev.quoin.kv.testkit.large.World.KIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.testkit.large.Choices.Draft;
import dev.quoin.kv.testkit.large.Table.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Transaction requests and functions.
 *
 * @param counters the model of the keyspace {@link #COUNTERS}
 */
record TransactionCalls(Caller caller, Choices choose, Map<Bytes, Long> counters) {
  static final String COUNTERS = "counters";

  private static final int TRANSACTION_READ_BYTES = 256 * KIB;

  private enum Step {
    GET,
    COMPARE,
    PUT,
    DELETE,
    INCREMENT
  }

  /** Sends a transaction request, which is made of a random subset of the kinds of steps. */
  void request(Table table, Span span) {
    List<Step> steps = new ArrayList<>();
    do {
      steps.add(choose.oneIn(2) ? Step.GET : World.oneOf(choose.random(), Step.values()));
    } while (choose.oneIn(2));
    long readRoom = choose.readBytes(TRANSACTION_READ_BYTES);
    Expiry expiry = choose.distantExpiry();
    Draft draft = choose.draft(table);
    TransactionRequest.Builder builder = TransactionRequest.builder();
    Map<Bytes, Long> added = new HashMap<>();
    List<Operation> operations = new ArrayList<>();
    List<Long> expected = new ArrayList<>();
    Set<Integer> routesRead = new HashSet<>();
    long readBytes = 0;
    boolean holds = true;
    int[] keys = choose.keys(table, span);
    for (int key : keys) {
      switch (steps.get(choose.random().nextInt(steps.size()))) {
        case GET -> {
          if (Table.length(draft.get(key)) <= readRoom - readBytes) {
            readBytes += Table.length(draft.get(key));
            routesRead.add(table.route(key));
            operations.add(Operation.get(table.name, table.key(key)));
            expected.add(draft.get(key));
          }
        }
        case COMPARE -> {
          builder.ifAbsent(table.name, table.key(key));
          holds &= table.get(key) == ABSENT;
        }
        case PUT -> {
          long value = draft.newValue();
          if (draft.tryWrite(key % table.size, value)) {
            operations.add(
                new TransactionRequest.Put(
                    table.name, table.key(key % table.size), choose.bytes(value), expiry));
          }
        }
        case DELETE -> {
          if (draft.tryWrite(key, ABSENT)) {
            operations.add(Operation.delete(table.name, table.key(key)));
          }
        }
        case INCREMENT -> operations.add(increment(table, key, added));
      }
    }
    if (operations.isEmpty() || choose.oneIn(2)) {
      operations.add(increment(table, keys[0], added));
    }
    Operation[] branch = operations.toArray(Operation[]::new);
    TransactionRequest request = (holds ? builder.then(branch) : builder.otherwise(branch)).build();
    int count = branch.length + request.comparisons().size();
    long reserved =
        (long) TRANSACTION_READ_BYTES * Math.min(routesRead.size(), choose.world().shards());
    caller.addWork((long) WORK_PER_KEY * count + draft.sentBytes());
    boolean succeeds = holds;
    caller.call(
        table,
        "request of %s %s in %s that reads %s and writes %s bytes"
            .formatted(count, steps, span, readBytes, draft.sentBytes()),
        tooLargeIf(
            readBytes > TRANSACTION_READ_BYTES
                || caller.isLargeWrite(table, count, draft.sentBytes() + reserved)),
        () -> {
          TransactionResult result = caller.kv().transact(request);
          assertThat(result.succeeded()).isEqualTo(succeeds);
          for (int i = 0, gets = 0; i < branch.length; i++) {
            if (branch[i] instanceof TransactionRequest.Get get) {
              long value = expected.get(gets++);
              table.check(Table.number(get.key()), value, entryValue(result.entries().get(i)));
              caller.addWork(Table.length(value));
            }
          }
          draft.commit();
          added.forEach((key, delta) -> counters.merge(key, delta, Long::sum));
        });
  }

  /** Returns an increment of this thread's counter on the route of a key. */
  private Operation increment(Table table, int key, Map<Bytes, Long> added) {
    Bytes counter = Bytes.copyOf(new byte[] {(byte) table.route(key), (byte) choose.thread()});
    added.merge(counter, 1L, Long::sum);
    return Operation.increment(COUNTERS, counter, 1);
  }

  /** Runs a transaction function that reads keys, scans a range and writes some of those keys. */
  void function(Table table) {
    int[] keys = caller.keysToGet(table);
    Span span = choose.span(table, choose.recipe().maxKeys());
    Scan scan = Scan.range(table.range(span)).keysOnly();
    Draft draft = choose.draft(table);
    Map<Integer, Long> writes = new HashMap<>();
    for (int key : Arrays.copyOf(keys, choose.upTo(keys.length))) {
      long value = choose.oneIn(8) ? ABSENT : draft.newValue();
      if (key < table.size && draft.tryWrite(key, value)) {
        writes.put(key, value);
      }
    }
    caller.addWork((long) WORK_PER_KEY * writes.size() + draft.sentBytes());
    // The commit checks each key that was read, also by the scan.
    int count = keys.length + span.size() + writes.size();
    caller.call(
        table,
        "function that gets %s keys, scans %s and writes %s keys with %s bytes"
            .formatted(keys.length, span, writes.size(), draft.sentBytes()),
        tooLargeIf(
            caller.isLargeRead(table, keys)
                || caller.isLargeWrite(table, count, draft.sentBytes())),
        () -> {
          caller
              .kv()
              .transact(transaction -> {
                caller.check(table, keys, transaction.getAll(table.name, table.keys(keys)));
                caller.scan(table, span, scan, page -> transaction.scan(table.name, page));
                writes.forEach((key, value) -> {
                  if (value == ABSENT) {
                    transaction.delete(table.name, table.key(key));
                  } else {
                    transaction.put(table.name, table.key(key), choose.bytes(value));
                  }
                });
                return true;
              });
          draft.commit();
        });
  }
}
