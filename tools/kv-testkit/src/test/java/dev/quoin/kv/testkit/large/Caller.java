package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.ErrorCode.OVERLOADED;
import static dev.quoin.kv.ErrorCode.TOO_LARGE;
import static dev.quoin.kv.testkit.large.Table.ABSENT;
import static dev.quoin.kv.testkit.large.World.KIB;
import static dev.quoin.kv.testkit.large.World.MIB;
import static dev.quoin.kv.testkit.large.World.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.testkit.large.Recipe.Kind;
import dev.quoin.kv.testkit.large.Table.Span;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes the calls of one thread in one round, and compares their results with the model. */
final class Caller {

  private static final int GET_ALL_BYTES = 16 * MIB;

  static final int WORK_PER_CALL = 100 * KIB;
  static final int WORK_PER_KEY = 200;
  private static final int FILL_BYTES = 3 * MIB;
  private static final int MAX_REFUSALS = 200;

  private final Choices choose;
  private final Map<Bytes, Long> counters;
  private final Deployment deployment;
  private final Journal journal;
  private Kv kv;
  private long work;
  private int accepted;

  Caller(Choices choose, Map<Bytes, Long> counters, Deployment deployment, Journal journal) {
    this.choose = choose;
    this.counters = counters;
    this.deployment = deployment;
    this.journal = journal;
    this.kv = deployment.kv();
  }

  /**
   * Makes calls until one has succeeded and the work is done, and returns how many succeeded. Work
   * is counted in bytes of values, plus a fixed amount for each call and each key.
   */
  int run(long totalWork) {
    List<Kind> kinds = choose.recipe().kinds();
    // The tables share the work evenly, or one call with many small keys would use up a round.
    Map<Table, Long> workByTable = new HashMap<>();
    boolean isShortLived = choose.recipe().hasShortLivedClients();
    for (int i = 0; accepted == 0 || !isDone(workByTable, totalWork); i++) {
      assertThat(accepted > 0 || i < MAX_REFUSALS).as("a call of %s succeeds", kinds).isTrue();
      Kind kind = kinds.get(accepted == 0 ? 0 : choose.random().nextInt(kinds.size()));
      try (Kv client = isShortLived ? deployment.connect() : null) {
        kv = client == null ? deployment.kv() : client;
        do {
          Table table =
              Collections.min(
                  choose.tablesFor(kind),
                  Comparator.comparing(it -> workByTable.getOrDefault(it, 0L)));
          long before = work;
          make(kind, table);
          workByTable.merge(table, work - before, Long::sum);
        } while (isShortLived && choose.oneIn(4));
      }
    }
    return accepted;
  }

  /** Returns whether three tables have had their share, or the work is twice the plan. */
  private boolean isDone(Map<Table, Long> workByTable, long totalWork) {
    long share = totalWork / choose.tables().size();
    return work >= 2 * totalWork
        || workByTable.values().stream().mapToLong(done -> Math.min(done, share)).sum()
            >= 3 * share;
  }

  private void make(Kind kind, Table table) {
    KeyCalls keys = new KeyCalls(this, choose);
    TransactionCalls transactions = new TransactionCalls(this, choose, counters);
    RangeCalls ranges = new RangeCalls(this, choose);
    Runnable call =
        switch (kind) {
          case PUT -> () -> keys.put(table, choose.own(table).any(choose.random()));
          case GET -> () -> keys.get(table);
          case GET_ALL -> () -> keys.getAll(table);
          case BATCH -> () -> keys.batch(table);
          case UPDATE -> () -> keys.update(table);
          case ASYNC -> () -> keys.async(table);
          case REQUEST_ON_ONE_ROUTE -> () -> transactions.request(table, choose.route(table));
          case REQUEST_ACROSS_ROUTES -> () -> transactions.request(table, choose.own(table));
          case FUNCTION -> () -> transactions.function(table);
          case SCAN -> () -> ranges.scanAndCount(table);
          case DELETE_RANGE -> () -> ranges.deleteRange(table);
          case EXPIRY -> () -> ranges.expire(table);
          case SNAPSHOT -> () -> ranges.snapshot(table);
          case WATCH -> () -> ranges.watch(table);
          case LEASE -> () -> ranges.lease(table);
        };
    call.run();
  }

  /** Writes the keys with short or no values, and returns the number of calls. */
  int fill(List<Table> tables) {
    for (Table table : tables) {
      Span own = choose.own(table);
      for (int key = own.from(); key < own.to(); ) {
        Span route =
            table.routeOf(key, new Span(key, Math.min(own.to(), key + choose.recipe().maxKeys())));
        Batch.Builder batch = Batch.builder();
        int bytes = 0;
        for (; key < route.to() && bytes < FILL_BYTES; key++) {
          if (Table.length(table.get(key)) <= table.maxValueBytes / 8) {
            table.set(key, choose.value(table));
            batch.put(table.key(key), choose.bytes(table.get(key)));
            bytes += table.keyBytes + Table.length(table.get(key));
          }
        }
        if (bytes > 0) {
          Runnable write = () -> in(table).batch(batch.build());
          assertThat(call(table, "fill with " + bytes + " bytes", write))
              .as("is accepted")
              .isTrue();
        }
      }
    }
    return accepted;
  }

  void checkEverything() {
    for (Table table : choose.tables()) {
      Span all = choose.own(table);
      read(table, "scan everything", false, () -> scan(table, all, Scan.all(), in(table)::scan));
    }
    counters.forEach((key, sum) ->
        assertThat(
                kv.keyspace(TransactionCalls.COUNTERS)
                    .get(key)
                    .map(entry -> entry.value().toUtf8()))
            .contains(sum.toString()));
  }

  int[] keysToGet(Table table) {
    Span span = choose.oneIn(4) ? choose.route(table) : choose.own(table);
    // A read that is too large costs little work, so every recipe can afford some.
    int[] keys = choose.oneIn(4) ? choose.allKeys(table, span) : choose.keys(table, span);
    long room = Math.min(choose.readBytes(GET_ALL_BYTES), choose.callerBytes());
    int count = 0;
    while (count < keys.length && (room -= table.entryBytes(keys[count])) >= 0) {
      count++;
    }
    work += (long) WORK_PER_KEY * count;
    return Arrays.copyOf(keys, Math.max(1, count));
  }

  /** Returns whether a getAll may exceed a limit. */
  boolean isLargeRead(Table table, int[] keys) {
    return table.entryBytes(keys) > GET_ALL_BYTES || keys.length > choose.world().keysPerRequest();
  }

  /** Returns whether a write may exceed a limit. */
  boolean isLargeWrite(Table table, int keys, long valueBytes) {
    return 3L * keys * (table.keyBytes + Table.BYTES_PER_KEY) + valueBytes
            > choose.world().bytesPerWrite()
        || keys > choose.world().keysPerRequest() / 2;
  }

  void scan(Table table, Span span, Scan scan, Function<Scan, Page> pages) {
    long count = 0;
    for (Scan next = scan; next != null; ) {
      Page page = pages.apply(next);
      for (Entry entry : page.entries()) {
        int key = Table.number(entry.key());
        long value = table.get(key);
        table.check(key, scan.isKeysOnly() && value != ABSENT ? 0 : value, entry.value());
        work += WORK_PER_KEY + Table.length(value) / 4;
      }
      count += page.entries().size();
      next = page.next();
    }
    table.checkCount(span, count);
  }

  Kv kv() {
    return kv;
  }

  Kv connect() {
    return deployment.connect();
  }

  void addWork(long amount) {
    work += amount;
  }

  void log(String text) {
    journal.call(text);
  }

  Keyspace in(Table table) {
    return kv.keyspace(table.name);
  }

  static @Nullable Bytes entryValue(Optional<Entry> entry) {
    return entry.map(Entry::value).orElse(null);
  }

  void check(Table table, int key, Optional<Entry> found) {
    table.check(key, table.get(key), entryValue(found));
    work += Table.length(table.get(key)) / 16;
  }

  void check(Table table, int[] keys, Map<Bytes, Entry> found) {
    for (int key : keys) {
      check(table, key, Optional.ofNullable(found.get(table.key(key))));
    }
  }

  static Set<ErrorCode> tooLargeIf(boolean mayExceedALimit) {
    return mayExceedALimit ? Set.of(TOO_LARGE) : Set.of();
  }

  /** Makes a read. In an eventual pool, it must only agree with the model eventually. */
  void read(Table table, String what, boolean mayExceedALimit, Runnable read) {
    Duration timeout = table.isEventual ? TIMEOUT : Duration.ZERO;
    call(table, what, tooLargeIf(mayExceedALimit), () -> Search.await(timeout, read));
  }

  boolean call(Table table, String what, Runnable call) {
    return call(table, what, Set.of(), call);
  }

  boolean call(Table table, String what, Set<ErrorCode> allowed, Runnable call) {
    String description = table.name + ": " + what;
    journal.call(description);
    work += WORK_PER_CALL;
    return attempt(description, allowed, call);
  }

  /**
   * Returns whether a call succeeded. It may fail only with an allowed code, and without effect.
   */
  boolean attempt(String description, Set<ErrorCode> allowed, Runnable call) {
    try {
      call.run();
      accepted++;
      return true;
    } catch (KvException | CompletionException e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      if (cause instanceof KvException failure && isRefusal(failure, allowed)) {
        journal.call("  refused with " + failure.code());
        return false;
      }
      throw new AssertionError(description + " failed: " + cause, cause);
    }
  }

  /** After an attempt without a response, even a refusal is in doubt. Later reads check it. */
  private boolean isRefusal(KvException failure, Set<ErrorCode> allowed) {
    if (failure.code() == ErrorCode.SESSION_EXPIRED) {
      // Short-lived clients evict idle sessions, which the client hides unless it is in doubt.
      return failure.outcome() == Outcome.IN_DOUBT;
    }
    return (failure.outcome() == Outcome.NOT_APPLIED || failure.code() == TOO_LARGE)
        && (allowed.contains(failure.code())
            || (failure.code() == OVERLOADED && choose.threads() > 1));
  }
}
