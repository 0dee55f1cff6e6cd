package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.ErrorCode.HISTORY_GONE;
import static dev.quoin.kv.ErrorCode.OVERLOADED;
import static dev.quoin.kv.testkit.large.Caller.WORK_PER_CALL;
import static dev.quoin.kv.testkit.large.Caller.tooLargeIf;
import static dev.quoin.kv.testkit.large.Table.ABSENT;
import static dev.quoin.kv.testkit.large.World.KIB;
import static dev.quoin.kv.testkit.large.World.MIB;
import static dev.quoin.kv.testkit.large.World.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.testkit.large.Table.Span;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** The calls on ranges of keys, and those that outlast a request: snapshots, watches and leases. */
record RangeCalls(Caller caller, Choices choose) {
  private static final String LEASED = "leased";

  void scanAndCount(Table table) {
    Span span = choose.span(table, choose.recipe().maxKeys());
    Scan scan = newScan(table, span);
    caller.read(
        table,
        "count " + span,
        false,
        () -> table.checkCount(span, caller.in(table).count(table.range(span))));
    caller.read(
        table,
        "scan %s, keys only: %s, pages of %s bytes"
            .formatted(span, scan.isKeysOnly(), scan.pageBytes()),
        false,
        () -> caller.scan(table, span, scan, caller.in(table)::scan));
  }

  private Scan newScan(Table table, Span span) {
    int pageBytes = World.oneOf(choose.random(), 256 * KIB, MIB, MIB, 64 * MIB);
    Scan scan =
        Scan.range(table.range(span))
            .pageBytes((int) Math.min(pageBytes, choose.callerBytes() / 2));
    scan = choose.oneIn(2) ? scan.keysOnly() : scan;
    return choose.oneIn(4) ? scan.reversed() : scan;
  }

  /** Returns adjacent keys whose values a call may change. */
  private Span spanToChange(Table table, int maxKeys) {
    int fitting = choose.recipe().maxChangedBytes() / table.maxValueBytes;
    return choose.span(table, Math.min(maxKeys, Math.min(fitting, choose.recipe().maxKeys())));
  }

  void deleteRange(Table table) {
    deleteRange(table, spanToChange(table, table.size));
  }

  private boolean deleteRange(Table table, Span span) {
    return caller.call(
        table,
        "deleteRange " + span,
        () -> {
          table.checkCount(span, caller.in(table).deleteRange(table.range(span)));
          forget(table, span);
        });
  }

  private void forget(Table table, Span span) {
    for (int key = span.from(); key < span.to(); key++) {
      caller.addWork(table.entryBytes(key));
      table.set(key, ABSENT);
    }
  }

  /** Makes many entries expire at about the same time. */
  void expire(Table table) {
    Span span = spanToChange(table, 200);
    Expiry soon = Expiry.after(Duration.ofMillis(choose.upTo(200)));
    for (int i = span.from(); i < span.to(); i++) {
      int key = i;
      Runnable expire =
          () ->
              assertThat(caller.in(table).expire(table.key(key), soon))
                  .isEqualTo(table.get(key) != ABSENT);
      if (caller.call(table, "expire " + key + " soon", expire)) {
        forget(table, new Span(key, key + 1));
      }
    }
    caller.addWork(10L * WORK_PER_CALL);
    caller.call(
        table,
        "await the expiry of " + span,
        () ->
            Search.await(
                TIMEOUT, () -> table.checkCount(span, caller.in(table).count(table.range(span)))));
  }

  /** Reads a snapshot after its entries have changed, or closes its client while it is open. */
  void snapshot(Table table) {
    caller.addWork(5L * WORK_PER_CALL);
    if (!choose.world().isEmbedded() && choose.oneIn(4)) {
      Kv client = caller.connect();
      try {
        caller.call(
            table,
            "abandon a snapshot",
            Set.of(OVERLOADED),
            () ->
                client.read(
                    Set.of(table.name),
                    view -> {
                      client.close();
                      return true;
                    }));
      } finally {
        client.close();
      }
      return;
    }
    Table before = table.copy();
    Span span = choose.span(table, choose.recipe().maxKeys());
    int[] keys = caller.keysToGet(table);
    Set<ErrorCode> allowed = new HashSet<>(tooLargeIf(caller.isLargeRead(table, keys)));
    allowed.add(OVERLOADED);
    caller.call(
        table,
        "snapshot that scans %s and gets %s keys".formatted(span, keys.length),
        allowed,
        () ->
            caller
                .kv()
                .read(
                    Set.of(table.name),
                    TIMEOUT.multipliedBy(5),
                    view -> {
                      new KeyCalls(caller, choose).batch(table);
                      before.checkCount(span, view.count(table.name, table.range(span)));
                      caller.scan(
                          before, span, newScan(table, span), page -> view.scan(table.name, page));
                      caller.check(before, keys, view.getAll(table.name, table.keys(keys)));
                      return true;
                    }));
  }

  /** Changes a range that is being watched, and only then consumes the changes, if at all. */
  void watch(Table table) {
    Span span = spanToChange(table, table.size);
    boolean withPrevious = choose.oneIn(2);
    WatchOptions options =
        withPrevious ? WatchOptions.DEFAULT.withPrevious() : WatchOptions.DEFAULT;
    caller.addWork(5L * WORK_PER_CALL);
    caller.call(
        table,
        "watch %s, with previous values: %s".formatted(span, withPrevious),
        Set.of(HISTORY_GONE),
        () -> {
          try (Watch watch = caller.in(table).watch(table.range(span), options)) {
            Table seen = table.copy();
            long changes = 0;
            if (choose.oneIn(4)) {
              long count = table.count(span);
              changes = deleteRange(table, span) ? count : 0;
            } else {
              int end = span.from() + choose.upTo(Math.min(span.size(), 30));
              for (int key = span.from(); key < end; key++) {
                changes += new KeyCalls(caller, choose).put(table, key) ? 1 : 0;
              }
            }
            for (long left = choose.oneIn(4) ? 0 : changes; left > 0; left--) {
              Change change = watch.next(TIMEOUT).orElseThrow();
              int key = Table.number(change.key());
              table.check(key, table.get(key), change.value().orElse(null));
              if (withPrevious) {
                table.check(key, seen.get(key), change.previous().orElse(null));
              }
            }
          }
        });
  }

  /** Takes a lock and writes entries under a lease, whose end must delete them. */
  void lease(Table table) {
    Span span = spanToChange(table, 30);
    Bytes prefix = Bytes.utf8(choose.random().nextLong() + "/");
    Keyspace leased = caller.kv().keyspace(LEASED);
    caller.call(
        table,
        "lease with %s entries".formatted(span.size()),
        () -> {
          try (Lease lease = caller.kv().lease(TIMEOUT);
              Hold hold = lease.lock(prefix.toUtf8()).lock(TIMEOUT)) {
            for (int key = span.from(); key < span.to(); key++) {
              long value = choose.value(table);
              lease.put(LEASED, prefix.concat(Bytes.utf8("k" + key)), choose.bytes(value));
              caller.addWork(2L * WORK_PER_CALL + Table.length(value));
            }
            assertThat(leased.count(KeyRange.prefix(prefix))).isEqualTo(span.size());
            assertThat(hold.isValid()).isTrue();
          }
          caller.addWork(5L * WORK_PER_CALL);
          Search.await(TIMEOUT, () -> assertThat(leased.count(KeyRange.prefix(prefix))).isZero());
        });
  }
}
