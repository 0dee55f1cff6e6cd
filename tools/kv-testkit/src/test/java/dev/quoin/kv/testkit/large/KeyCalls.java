package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.ErrorCode.OVERLOADED;
import static dev.quoin.kv.testkit.large.Caller.WORK_PER_CALL;
import static dev.quoin.kv.testkit.large.Caller.WORK_PER_KEY;
import static dev.quoin.kv.testkit.large.Caller.entryValue;
import static dev.quoin.kv.testkit.large.Caller.tooLargeIf;
import static dev.quoin.kv.testkit.large.Table.ABSENT;
import static dev.quoin.kv.testkit.large.World.KIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.testkit.large.Choices.Draft;
import dev.quoin.kv.testkit.large.Table.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The calls that name keys, outside transactions. */
record KeyCalls(Caller caller, Choices choose) {
  boolean put(Table table, int key) {
    long value = choose.value(table);
    PutOptions options = PutOptions.ALWAYS.expires(choose.distantExpiry());
    caller.addWork(Table.length(value));
    return caller.call(
        table,
        "put %s bytes at %s".formatted(Table.length(value), key),
        () -> {
          caller.in(table).put(table.key(key), choose.bytes(value), options);
          table.set(key, value);
        });
  }

  void get(Table table) {
    int key = choose.own(table).any(choose.random());
    caller.read(
        table,
        "get " + key,
        false,
        () -> caller.check(table, key, caller.in(table).get(table.key(key))));
  }

  void getAll(Table table) {
    int[] keys = caller.keysToGet(table);
    caller.read(
        table,
        "getAll of %s keys with %s bytes".formatted(keys.length, table.entryBytes(keys)),
        caller.isLargeRead(table, keys),
        () -> caller.check(table, keys, caller.in(table).getAll(table.keys(keys))));
  }

  void batch(Table table) {
    Draft draft = choose.draft(table);
    Batch.Builder builder = Batch.builder();
    Expiry expiry = choose.distantExpiry();
    int deletesInFour = World.oneOf(choose.random(), 0, 0, 1, 4);
    for (int key : choose.keys(table, choose.route(table))) {
      if (choose.random().nextInt(4) < deletesInFour) {
        // In an eventual pool, deleting a key that never existed would add a tombstone.
        int deleted = table.isEventual ? key % table.size : key;
        if (draft.tryWrite(deleted, ABSENT)) {
          builder.delete(table.key(deleted));
        }
      } else {
        long value = draft.newValue();
        if (draft.tryWrite(key % table.size, value)) {
          builder.put(table.key(key % table.size), choose.bytes(value), expiry);
        }
      }
    }
    Batch batch = builder.build();
    int count = batch.writes().size();
    caller.addWork((long) WORK_PER_KEY * count + draft.sentBytes());
    caller.call(
        table,
        "batch of %s writes with %s bytes".formatted(count, draft.sentBytes()),
        tooLargeIf(caller.isLargeWrite(table, count, draft.sentBytes())),
        () -> {
          caller.in(table).batch(batch);
          draft.commit();
        });
  }

  /** Makes one of the writes that depend on the stored entry. */
  void update(Table table) {
    int key = choose.own(table).any(choose.random());
    Bytes name = table.key(key);
    long old = table.get(key);
    long value = choose.value(table);
    Keyspace keyspace = caller.in(table);
    caller.addWork(Table.length(old));
    switch (choose.random().nextInt(old == ABSENT ? 2 : 5)) {
      case 0 ->
          caller.call(
              table,
              "putIfAbsent at " + key,
              () -> {
                boolean isPut = keyspace.putIfAbsent(name, choose.bytes(value)).isPresent();
                assertThat(isPut).isEqualTo(old == ABSENT);
                table.set(key, isPut ? value : old);
              });
      case 1 ->
          caller.call(
              table,
              "delete " + key,
              () -> {
                assertThat(keyspace.delete(name)).isEqualTo(old != ABSENT);
                table.set(key, ABSENT);
              });
      case 2 ->
          caller.call(
              table,
              "compareAndSet at " + key,
              () -> {
                Version version = keyspace.get(name).orElseThrow().version();
                assertThat(keyspace.compareAndSet(name, version, choose.bytes(value))).isPresent();
                table.set(key, value);
              });
      case 3 ->
          caller.call(
              table,
              "expire " + key + " later",
              () -> assertThat(keyspace.expire(name, choose.distantExpiry())).isTrue());
      default -> {
        long longer = old + choose.random().nextInt(table.maxValueBytes - Table.length(old) + 1);
        Bytes suffix = choose.bytes(longer).slice(Table.length(old), Table.length(longer));
        caller.call(
            table,
            "append %s bytes to %s".formatted(suffix.length(), key),
            () -> {
              assertThat(keyspace.append(name, suffix)).isEqualTo(Table.length(longer));
              table.set(key, longer);
            });
      }
    }
  }

  /** Starts many gets or puts before it waits for the first. */
  void async(Table table) {
    long inFlightBytes =
        Math.min(choose.callerBytes(), choose.world().heapBytes() / choose.threads());
    int max = (int) Math.min(2_000, inFlightBytes / (table.maxValueBytes + KIB));
    Span span = choose.span(table, Math.min(max, choose.recipe().maxKeys()));
    boolean isPut = choose.oneIn(2);
    caller.log("%s: async %s of %s".formatted(table.name, isPut ? "puts" : "gets", span));
    AsyncKeyspace keyspace = caller.in(table).async();
    List<CompletableFuture<?>> futures = new ArrayList<>();
    for (int i = span.from(); i < span.to(); i++) {
      int key = i;
      long value = isPut ? choose.value(table) : table.get(key);
      caller.addWork(Table.length(value) + 10L * WORK_PER_KEY);
      futures.add(
          isPut
              ? keyspace
                  .put(table.key(key), choose.bytes(value))
                  .thenRun(() -> table.set(key, value))
              : keyspace
                  .get(table.key(key))
                  .thenAccept(found -> table.check(key, value, entryValue(found))));
    }
    caller.addWork(WORK_PER_CALL);
    futures.forEach(future -> caller.attempt("an async call", Set.of(OVERLOADED), future::join));
  }
}
