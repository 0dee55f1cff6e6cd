package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.lease;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.transact;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An expiry happens at one point of a key's history, and a call sees one instant. */
@Tag("extended")
class ExpiryOrderTest {
  private static final Bytes A = utf8("a");
  private static final Bytes B = utf8("b");
  private static final Duration LIFETIME = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path directory;
  private final FakeClock clock = new FakeClock();
  private final AtomicReference<Runnable> beforeWrite = new AtomicReference<>();
  private final AtomicReference<Runnable> afterLookup = new AtomicReference<>();
  private final AtomicReference<Runnable> beforeSnapshot = new AtomicReference<>();
  private final AtomicReference<Runnable> afterSnapshot = new AtomicReference<>();
  private final AtomicInteger syncs = new AtomicInteger();
  private final VirtualTime background = new VirtualTime(1);
  private StorageEngine engine;
  private ServedStore store;
  private Keyspace keyspace;

  /** The ways to learn whether entry A exists. */
  enum Observer {
    GET,
    GET_ALL,
    SCAN,
    COUNT,
    EXPIRY,
    SNAPSHOT,
    REMOTE_GET,
    REMOTE_EXPIRY,
    REMOTE_COUNT,
    LOAD,
    CONDITION,
    CHECK,
    RANGE_CHECK
  }

  /** Writes that find entry A alive. */
  enum Writer {
    EXTENSION,
    KEPT_PUT,
    INCREMENT,
    RENEWAL,
    CHECK,
    CHECK_OF_LEASED
  }

  @BeforeEach
  void open() {
    engine =
        new EngineDecorator(Stores.engine(directory)) {
          @Override
          protected void beforeWrite(@Nullable Table table) {
            runOnce(beforeWrite);
          }

          @Override
          public @Nullable Bytes get(Table table, Bytes key) {
            Bytes stored = super.get(table, key);
            runOnce(afterLookup);
            return stored;
          }

          @Override
          public Snapshot snapshot() {
            runOnce(beforeSnapshot);
            Snapshot snapshot = super.snapshot();
            runOnce(afterSnapshot);
            return snapshot;
          }

          @Override
          public void sync() {
            syncs.incrementAndGet();
            super.sync();
          }
        };
    restart();
  }

  /** Opens another store on the engine without closing the last one, as after a crash. */
  private void restart() {
    EmbeddedOptions options =
        EmbeddedOptions.defaults()
            .durability(Durability.SYNC)
            .platform(background.platform().withClock(clock));
    store = new ServedStore(engine, options, SessionOptions.defaults(), SessionListener.NONE);
    keyspace = store.kv.keyspace("k");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static void runOnce(AtomicReference<Runnable> hook) {
    Runnable action = hook.getAndSet(null);
    if (action != null) {
      action.run();
    }
  }

  private Version putExpiring(Bytes key, boolean isLeased) {
    if (!isLeased) {
      return keyspace.put(key, utf8("1"), PutOptions.ALWAYS.expiresAfter(LIFETIME));
    }
    store.execute(transact(put(key.toUtf8(), "1"), lease(Action.ATTACH, key.toUtf8(), LIFETIME)));
    return keyspace.get(key).orElseThrow().version();
  }

  private boolean renew(Duration time) {
    var response = (Response.Transacted) store.execute(transact(lease(Action.RENEW, "any", time)));
    return ((Response.Updated) response.responses().get(0)).number() != 0;
  }

  private boolean runIf(List<Check> checks, Request... steps) {
    Response response = store.execute(new Request.Transact(checks, List.of(steps), List.of()));
    return ((Response.Transacted) response).failedCheck() == Response.Transacted.SUCCEEDED;
  }

  private static Check is(Bytes key, @Nullable Version version) {
    return new Check.Unchanged("k", key, version);
  }

  private boolean exists(Observer observer) {
    KeyRange range = KeyRange.single(A);
    return switch (observer) {
      case GET -> keyspace.get(A).isPresent();
      case GET_ALL -> keyspace.getAll(List.of(A, B)).containsKey(A);
      case SCAN -> !keyspace.scan(Scan.range(range)).entries().isEmpty();
      case COUNT -> keyspace.count(range) == 1;
      case EXPIRY -> keyspace.expiry(A).isPresent();
      case SNAPSHOT -> store.kv.read(Set.of("k"), HOUR, view -> view.get("k", A).isPresent());
      case REMOTE_GET ->
          differs(new Request.Get("k", A, ReadOptions.DEFAULT), Response.Found.NOTHING);
      case REMOTE_EXPIRY ->
          differs(new Request.GetExpiry("k", A, ReadOptions.DEFAULT), Response.Lifetime.NOTHING);
      case REMOTE_COUNT -> differs(new Request.Count("k", range), new Response.Counted(0));
      case LOAD -> differs(new Request.Load("k", A), Response.Loaded.NOTHING);
      case CONDITION ->
          differs(
              new Request.Delete("k", A, DeleteOptions.ifVersion(new Version(1, 1))),
              new Response.ConditionFailed(null));
      case CHECK -> !runIf(List.of(is(A, null)));
      case RANGE_CHECK -> !runIf(List.of(new Check.RangeUnchanged("k", range, 0, 0)));
    };
  }

  private boolean differs(Request request, Response ifAbsent) {
    return !store.execute(request).equals(ifAbsent);
  }

  /** Runs a call on another thread until it has returned or waits for a lock. */
  private static void start(FutureTask<?> call) {
    Thread thread = new Thread(call);
    thread.start();
    while (!call.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
  }

  /** Starts a call once the next write has read its entries, and they have then expired. */
  private <T> FutureTask<T> duringNextWrite(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    beforeWrite.set(() -> {
      clock.advance(LIFETIME);
      start(task);
    });
    return task;
  }

  static Stream<Arguments> observersAndWriters() {
    return Stream.of(Observer.values())
        .flatMap(
            observer -> Stream.of(Writer.values()).map(writer -> Arguments.of(observer, writer)));
  }

  @ParameterizedTest
  @MethodSource("observersAndWriters")
  void expiryFollowsAWriteInFlightThatFoundTheEntryAlive(Observer observer, Writer writer)
      throws Exception {
    Version version = putExpiring(A, writer == Writer.RENEWAL || writer == Writer.CHECK_OF_LEASED);
    Supplier<List<Object>> look = () -> List.of(exists(observer), lastWrite(A), lastWrite(B));
    FutureTask<List<Object>> during = duringNextWrite(look::get);
    switch (writer) {
      case EXTENSION -> assertThat(keyspace.expire(A, Expiry.after(HOUR))).isTrue();
      case KEPT_PUT -> keyspace.put(A, utf8("2"), PutOptions.ALWAYS.expires(Expiry.KEPT));
      case INCREMENT -> assertThat(keyspace.increment(A, 1)).isEqualTo(2);
      case RENEWAL -> assertThat(renew(HOUR)).isTrue();
      case CHECK, CHECK_OF_LEASED ->
          assertThat(runIf(List.of(is(A, version)), put("b", "1"))).isTrue();
    }
    assertThat(during.get()).isEqualTo(look.get());
    assertThat(exists(observer)).isEqualTo(writer == Writer.EXTENSION || writer == Writer.RENEWAL);
  }

  private Optional<Bytes> lastWrite(Bytes key) {
    return Optional.ofNullable(engine.get(engine.table(StoreLayout.table(1)), key));
  }

  @Test
  void readThatWaitsForAWriteEndsByItsDeadline() {
    putExpiring(A, false);
    Keyspace hasty = keyspace.withTimeout(Duration.ofMillis(1));
    beforeWrite.set(() -> {
      clock.advance(LIFETIME);
      KvException failure =
          CompletableFuture.supplyAsync(() -> failureOf(() -> hasty.get(A))).join();
      assertThat(failure.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    });
    assertThat(keyspace.expire(A, Expiry.NEVER)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"GET", "SCAN", "LOAD"})
  void readDoesNotWaitForAWriteThatPrecedesOnlyLaterExpiries(Observer observer) {
    putExpiring(A, false);
    keyspace.put(B, utf8("1"), PutOptions.ALWAYS.expiresAfter(HOUR));
    beforeWrite.set(() -> {
      clock.advance(LIFETIME);
      assertThat(CompletableFuture.supplyAsync(() -> exists(observer)).join()).isFalse();
    });
    assertThat(keyspace.increment(B, 1)).isEqualTo(2);
  }

  static Stream<Arguments> observersWithAndWithoutALease() {
    return Stream.of(Observer.values())
        .flatMap(
            observer -> Stream.of(Arguments.of(observer, false), Arguments.of(observer, true)));
  }

  @ParameterizedTest
  @MethodSource("observersWithAndWithoutALease")
  void observingAnExpiryWritesNothing(Observer observer, boolean isLeased) {
    putExpiring(A, isLeased);
    assertThat(exists(observer)).isTrue();
    clock.advance(LIFETIME);
    AtomicInteger writes = new AtomicInteger();
    beforeWrite.set(writes::incrementAndGet);
    syncs.set(0);

    assertThat(exists(observer)).isFalse();
    assertThat(writes).hasValue(0);
    assertThat(syncs).hasValue(0);
  }

  @Test
  void clockThatWasAheadDoesNotOutliveARestart() {
    putExpiring(A, false);
    clock.shiftWallTime(Duration.ofDays(1));
    assertThat(keyspace.get(A)).isEmpty();
    clock.shiftWallTime(Duration.ofDays(-1));
    restart();

    Instant inAnHour = Instant.ofEpochMilli(clock.wallMillis()).plus(HOUR);
    keyspace.put(B, utf8("1"), PutOptions.ALWAYS.expiresAt(inAnHour));
    assertThat(keyspace.get(B)).isPresent();
  }

  @Test
  void scanBesideAnUnrelatedWriteMakesOnePassAlthoughAnEntryExpires() throws Exception {
    putExpiring(A, false);
    Version version = keyspace.put(B, utf8("1"), PutOptions.ALWAYS.expiresAfter(HOUR));
    AtomicInteger furtherSnapshots = new AtomicInteger();
    afterSnapshot.set(() -> afterSnapshot.set(furtherSnapshots::incrementAndGet));
    FutureTask<Boolean> scan = new FutureTask<>(() -> exists(Observer.SCAN));
    afterLookups(
        2,
        () -> {
          clock.advance(LIFETIME);
          start(scan);
        });

    assertThat(runIf(List.of(is(B, version), is(utf8("c"), null)), put("c", "1"))).isTrue();
    assertThat(scan.get()).isFalse();
    assertThat(furtherSnapshots).hasValue(0);
  }

  /** Runs an action after the given number of lookups in the engine. */
  private void afterLookups(int count, Runnable action) {
    afterLookup.set(count == 1 ? action : () -> afterLookups(count - 1, action));
  }

  @Test
  void transactionJudgesAllItsKeysAtOneInstant() {
    Version version = putExpiring(A, false);
    putExpiring(B, false);
    afterLookups(2, () -> clock.advance(LIFETIME));
    assertThat(runIf(List.of(is(A, version), is(B, null)))).isFalse();
  }

  @Test
  void transactionDoesNotSeeALeaseBothOpenAndClosed() throws Exception {
    Version version = putExpiring(A, true);
    putExpiring(B, true);
    FutureTask<Boolean> close = new FutureTask<>(() -> renew(Duration.ZERO));
    afterLookups(3, () -> start(close));
    assertThat(runIf(List.of(is(A, version), is(B, null)))).isFalse();
    assertThat(close.get()).isTrue();
  }

  @Test
  void writeThatRunsAgainWithItsLeaseLockedIsPublishedOnce() {
    putExpiring(A, true);
    try (StoreExport export = StoreExport.live(store.kv)) {
      long position = export.seal(0, 0).position();
      assertThat(keyspace.increment(A, 1)).isEqualTo(2);
      assertThat(export.changes(0, position, 0).rows()).hasSize(1);
    }
  }

  @Test
  void readDoesNotShowAnEntryTogetherWithAWriteThatFoundItExpired() {
    putExpiring(A, false);
    beforeSnapshot.set(() -> {
      clock.advance(LIFETIME);
      assertThat(runIf(List.of(is(A, null)), put("b", "1"))).isTrue();
    });
    assertThat(keyspace.getAll(List.of(A, B))).containsOnlyKeys(B);
  }

  @Test
  void readOfLeasedEntriesIgnoresWhatHappensToTheLeaseAfterItsSnapshot() {
    putExpiring(A, true);
    afterSnapshot.set(() -> {
      keyspace.put(A, utf8("no longer leased"));
      assertThat(renew(Duration.ZERO)).isTrue();
    });
    assertThat(keyspace.getAll(List.of(A, B))).containsOnlyKeys(A);
  }

  @Test
  void getDoesNotMissAnEntryThatLeftItsLeaseBeforeTheEnd() {
    putExpiring(A, true);
    afterLookup.set(() -> {
      keyspace.put(A, utf8("no longer leased"));
      assertThat(renew(Duration.ZERO)).isTrue();
    });
    assertThat(exists(Observer.REMOTE_GET)).isTrue();
  }

  @Test
  void readThatExtensionsKeepOvertakingStopsTheWriters() {
    putExpiring(A, false);
    AtomicInteger overtaken = new AtomicInteger();
    overtakeAfterSnapshot(overtaken);
    assertThat(keyspace.count(KeyRange.all())).isEqualTo(1);
    assertThat(overtaken).hasValue(3);
  }

  /** Extends A and lets its former expiry pass, after each snapshot that is taken without locks. */
  private void overtakeAfterSnapshot(AtomicInteger count) {
    afterSnapshot.set(() -> {
      Keyspace hasty = keyspace.withTimeout(Duration.ofMillis(1));
      Expiry later = Expiry.after(LIFETIME.multipliedBy(2));
      if (CompletableFuture.supplyAsync(() -> hasty.expire(A, later))
          .exceptionally(locked -> false)
          .join()) {
        clock.advance(LIFETIME);
        assertThat(keyspace.get(A)).isPresent();
        assertThat(count.incrementAndGet()).isLessThan(10);
        overtakeAfterSnapshot(count);
      }
    });
  }
}
