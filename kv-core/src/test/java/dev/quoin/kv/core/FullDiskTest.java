package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.lease;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.core.ServedStore.transact;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A full disk rejects puts, but reads and deletes work, even deletes that need a session record.
 */
@Tag("extended")
class FullDiskTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Request EXPIRE =
      update(new Edit.Expire(Expiry.after(HOUR), Edit.When.ALWAYS));

  @TempDir Path directory;

  /** An engine that rejects new values and tables while it is full, but accepts deletes. */
  private static final class FullDiskEngine extends EngineDecorator {
    boolean full;

    /** Whether the next batch or delete is written but then fails to sync for lack of space. */
    boolean failsAfterWriting;

    int batchesWritten;

    final Set<String> reserved = new HashSet<>();

    FullDiskEngine(StorageEngine inner) {
      super(inner);
    }

    private void rejectIfFull() {
      if (full) {
        throw KvException.notApplied(ErrorCode.NO_SPACE, "no room");
      }
    }

    @Override
    public Table table(String name) {
      if (!tableNames().contains(name)) {
        rejectIfFull();
      }
      return super.table(name);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      if (!reserved.contains(table.name())) {
        rejectIfFull();
      }
      super.put(table, key, head, body, durability);
    }

    @Override
    public WriteBatch newBatch() {
      return new TrackingBatch(super.newBatch(), reserved);
    }

    /** Leaves out the session table, to cover engines without a reserve for it. */
    @Override
    public void keepRoomFor(Table table) {
      if (!table.name().equals(StoreLayout.SESSIONS)) {
        reserved.add(table.name());
      }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      TrackingBatch tracking = (TrackingBatch) batch;
      if (tracking.needsSpace && !tracking.isExpiryChange) {
        rejectIfFull();
      }
      super.write(tracking.inner, durability);
      batchesWritten++;
      failIfAsked();
    }

    @Override
    public void delete(Table table, Bytes key, Durability durability) {
      super.delete(table, key, durability);
      failIfAsked();
    }

    private void failIfAsked() {
      if (failsAfterWriting) {
        failsAfterWriting = false;
        throw new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "no room to sync");
      }
    }
  }

  /** A batch that records whether it needs free space. */
  private static final class TrackingBatch implements WriteBatch {
    final WriteBatch inner;
    final Set<String> reserved;
    boolean needsSpace;
    boolean isExpiryChange;

    TrackingBatch(WriteBatch inner, Set<String> reserved) {
      this.reserved = reserved;
      this.inner = inner;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body) {
      needsSpace |= !reserved.contains(table.name());
      inner.put(table, key, head, body);
    }

    @Override
    public void delete(Table table, Bytes key) {
      inner.delete(table, key);
    }

    @Override
    public void markAsExpiryChange() {
      isExpiryChange = true;
    }

    @Override
    public int count() {
      return inner.count();
    }

    @Override
    public long bytes() {
      return inner.bytes();
    }

    @Override
    public void clear() {
      needsSpace = false;
      isExpiryChange = false;
      inner.clear();
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  private FullDiskEngine engine() {
    return new FullDiskEngine(Stores.engine(directory));
  }

  /** How a write reaches the store. */
  enum Route {
    ALONE,
    IN_SESSION,
    PIPELINED,
    PIPELINED_IN_SESSION
  }

  private static Request update(Edit edit) {
    return new Request.Update("k", utf8("a"), edit);
  }

  private static Request ifAbsent(Request then, Request otherwise) {
    return new Request.Transact(
        List.of(new Check.Unchanged("k", utf8("a"), null)), List.of(then), List.of(otherwise));
  }

  private static Stream<Arguments> onEveryRoute(Request... writes) {
    return Stream.of(writes)
        .flatMap(write ->
            Stream.of(Route.values())
                .filter(route ->
                    write.isKeyWrite() || route == Route.ALONE || route == Route.IN_SESSION)
                .map(route -> Arguments.of(route, write)));
  }

  static Stream<Arguments> writesThatAddData() {
    return onEveryRoute(
        put("a", "2"),
        putIfAbsent("new", "1"),
        new Request.Put("k", utf8("a"), utf8("2"), PutOptions.ALWAYS.expiresAfter(HOUR)),
        new Request.Put("new", utf8("a"), utf8("2"), PutOptions.ALWAYS),
        update(new Edit.Increment(1)),
        update(new Edit.Append(utf8("x"))),
        new Request.Batch(
            "k", Batch.builder().delete(utf8("absent")).put(utf8("b"), utf8("2")).build()),
        transact(delete("absent"), put("new", "2")),
        transact(delete("a"), put("new", "2"), put("second", "2")),
        transact(delete("a"), delete("a"), put("new", "2"), put("second", "2")),
        transact(delete("a"), put("a", "2"), put("new", "2")),
        transact(delete("a"), put("new", "x".repeat(64 << 10))),
        transact(
            delete("a"),
            new Request.Put("k", utf8("new"), utf8("2"), PutOptions.ALWAYS.expiresAfter(HOUR))),
        transact(delete("a"), new Request.Update("k", utf8("b"), new Edit.Append(utf8("x")))),
        transact(EXPIRE, put("b", "2")),
        ifAbsent(delete("a"), put("b", "2")),
        transact(lease(Action.ATTACH, "a", HOUR)));
  }

  static Stream<Arguments> writesWithoutAPut() {
    return onEveryRoute(
        delete("a"),
        delete("absent"),
        delete("leased"),
        new Request.Delete("absent", utf8("a"), DeleteOptions.ALWAYS),
        new Request.Delete("k", utf8("a"), DeleteOptions.ifVersion(new Version(1, 0))),
        putIfAbsent("a", "2"),
        new Request.DeleteRange("k", KeyRange.all()),
        new Request.Batch("k", Batch.builder().delete(utf8("a")).delete(utf8("b")).build()),
        transact(delete("a"), new Request.Delete("other", utf8("a"), DeleteOptions.ALWAYS)),
        transact(new Request.Get("k", utf8("a"), ReadOptions.DEFAULT)),
        ifAbsent(put("a", "2"), delete("b")),
        transact(lease(Action.RENEW, "any", HOUR.multipliedBy(2))),
        transact(lease(Action.RENEW, "any", Duration.ZERO)),
        transact(lease(Action.RELEASE, "leased", Duration.ZERO)),
        transact(lease(Action.TOKEN, "any", Duration.ZERO)));
  }

  static Stream<Arguments> expiryChanges() {
    return onEveryRoute(EXPIRE, transact(EXPIRE, delete("b")));
  }

  static Stream<Arguments> exchanges() {
    return onEveryRoute(
        new Request.Batch(
            "k", Batch.builder().delete(utf8("a")).put(utf8("new"), utf8("2")).build()),
        transact(delete("a"), put("b", "2")),
        transact(delete("a"), put("new", "2"), put("b", "2")),
        transact(delete("b"), update(new Edit.Increment(1))));
  }

  private static ServedStore filled(StorageEngine engine) {
    Platform platform = new VirtualTime(1).platform().withClock(new FakeClock());
    ServedStore store =
        new ServedStore(engine, platform, SessionOptions.defaults(), SessionListener.NONE);
    store.openSession();
    store.executeInSession(1, 0, put("a", "1"));
    store.execute(put("b", "1"));
    store.execute(new Request.Put("other", utf8("a"), utf8("1"), PutOptions.ALWAYS));
    store.execute(transact(put("leased", "1"), lease(Action.ATTACH, "leased", HOUR)));
    return store;
  }

  private static List<String> contents(ServedStore store) {
    List<String> contents = new ArrayList<>();
    for (String name : store.kv.keyspaces()) {
      Keyspace keyspace = store.kv.keyspace(name);
      for (Entry entry : keyspace.scan(Scan.range(KeyRange.lessThan(utf8("z")))).entries()) {
        contents.add(name + entry.key() + entry.value() + keyspace.expiry(entry.key()));
      }
    }
    return contents;
  }

  /** Returns the response to a write. In a pipeline, a put follows it. */
  private static Response send(ServedStore store, Route route, Request write) {
    boolean hasSession = route == Route.IN_SESSION || route == Route.PIPELINED_IN_SESSION;
    RequestContext context =
        hasSession ? store.context().withSession(ServedStore.SESSION, 2, 0) : store.context();
    try {
      return route == Route.ALONE || route == Route.IN_SESSION
          ? store.service.execute(context, write)
          : store
              .service
              .executeAll(List.of(context, store.context()), List.of(write, put("z", "1")))
              .get(0);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  @ParameterizedTest
  @MethodSource("writesThatAddData")
  void writeThatAddsDataIsRejectedWholeAndCanBeRetried(Route route, Request write) {
    FullDiskEngine engine = engine();
    try (ServedStore store = filled(engine)) {
      List<String> before = contents(store);
      engine.full = true;
      Response.Failed failed = (Response.Failed) send(store, route, write);
      assertThat(failed.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(contents(store)).isEqualTo(before);
      engine.full = false;
      assertThat(send(store, route, write)).isNotInstanceOf(Response.Failed.class);
      assertThat(contents(store)).isNotEqualTo(before);
    }
  }

  @ParameterizedTest
  @MethodSource({"writesWithoutAPut", "expiryChanges"})
  void writeThatAddsNoDataHasTheSameEffectOnAFullDisk(Route route, Request write) {
    assertUnaffected(route, write, engine -> engine.full = true);
  }

  @ParameterizedTest
  @MethodSource("exchanges")
  void exchangeHasTheSameEffectOnAFullDiskUntilItsKeyIsGone(Route route, Request write) {
    FullDiskEngine engine = new FullDiskEngine(Stores.engine(directory.resolve("full")));
    try (ServedStore store = filled(engine);
        ServedStore roomy = filled(Stores.engine(directory.resolve("roomy")))) {
      engine.full = true;
      assertThat(send(store, route, write)).isNotInstanceOf(Response.Failed.class);
      send(roomy, route, write);
      assertThat(contents(store)).isEqualTo(contents(roomy));
      assertThat(((Response.Failed) send(store, Route.ALONE, write)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
    }
  }

  @ParameterizedTest
  @MethodSource("writesWithoutAPut")
  void writeWithoutAPutHasTheSameEffectIfItsSyncHitsAFullDisk(Route route, Request write) {
    assertUnaffected(route, write, engine -> engine.failsAfterWriting = true);
  }

  private void assertUnaffected(Route route, Request write, Consumer<FullDiskEngine> fault) {
    FullDiskEngine engine = new FullDiskEngine(Stores.engine(directory.resolve("full")));
    try (ServedStore store = filled(engine);
        ServedStore roomy = filled(Stores.engine(directory.resolve("roomy")))) {
      fault.accept(engine);
      // In a session, the second round is a retry.
      for (int round = 0; round < 2; round++) {
        assertThat(withoutNewVersion(send(store, route, write)))
            .isNotInstanceOf(Response.Failed.class)
            .isEqualTo(withoutNewVersion(send(roomy, route, write)));
        assertThat(contents(store)).isEqualTo(contents(roomy));
      }
    }
  }

  /** A rejected batch uses up revisions. */
  private static Object withoutNewVersion(Response response) {
    return response instanceof Response.Updated updated ? updated.version() != null : response;
  }

  @Test
  void fullDiskDoesNotPreventEviction() {
    VirtualTime time = new VirtualTime(1);
    FullDiskEngine engine = engine();
    try (EmbeddedKv kv =
        EmbeddedKv.open(engine, EmbeddedOptions.defaults().platform(time.platform()))) {
      for (int i = 0; i < 20; i++) {
        kv.keyspace("k").put(utf8("key" + i), utf8("1"));
      }
      engine.full = true;
      kv.setCapacity("k", Capacity.ofEntries(5));
      time.advance(Duration.ofMinutes(1));
      assertThat(kv.keyspace("k").count(KeyRange.all())).isEqualTo(5);
    }
  }

  @Test
  void fullDiskDoesNotPreventRenewingLeasesReleasingLocksOrExpiringEntries() {
    VirtualTime time = new VirtualTime(1);
    FullDiskEngine engine = engine();
    try (EmbeddedKv kv =
        EmbeddedKv.open(engine, EmbeddedOptions.defaults().platform(time.platform()))) {
      kv.keyspace("k")
          .put(utf8("a"), utf8("1"), PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(5)));
      try (Lease lease = kv.lease(Duration.ofSeconds(10))) {
        for (int i = 0; i < 100; i++) {
          lease.put("k", utf8("leased" + i), utf8("1"));
        }
        Hold hold = lease.lock("job").tryLock().orElseThrow();
        engine.full = true;
        time.advance(Duration.ofMinutes(1));
        assertThat(hold.isValid()).isTrue();
        hold.close();
        assertThat(kv.keyspace("locks").count(KeyRange.all())).isZero();
      }
      time.advance(Duration.ofSeconds(3));
      assertThat(Stores.countRecords(engine, StoreLayout.table(1))).isZero();
      kv.dropKeyspace("k");
    }
  }

  @Test
  void deletesInAClientSessionSucceedAndAreDeduplicatedOnAFullDisk() {
    FullDiskEngine engine = engine();
    try (ServedStore store = new ServedStore(engine)) {
      for (String key : new String[] {"a", "b", "c", "d", "e"}) {
        store.execute(put(key, "1"));
      }
      engine.full = true;
      store.openSession();
      assertNoSpace(store, 1, put("f", "1"));
      assertThat(store.executeInSession(1, 0, delete("a"))).isEqualTo(new Response.Counted(1));
      assertThat(store.executeInSession(1, 0, delete("a"))).isEqualTo(new Response.Counted(1));
      assertThat(store.executeInSession(2, 0, delete("a"))).isEqualTo(new Response.Counted(0));
      Request batch = new Request.Batch("k", Batch.builder().delete(utf8("b")).build());
      assertThat(store.executeInSession(3, 0, batch)).isInstanceOf(Response.Written.class);
      Request range = new Request.DeleteRange("k", KeyRange.of(utf8("c"), utf8("e")));
      assertThat(store.executeInSession(4, 0, range)).isEqualTo(new Response.Removed(2, false));
      assertThat(store.executeInSession(4, 0, range)).isEqualTo(new Response.Removed(2, false));
      assertThat(store.value("e")).isEqualTo("1");

      engine.full = false;
      assertThat(store.executeInSession(5, 0, put("f", "1"))).isInstanceOf(Response.Written.class);
      store.execute(put("a", "another's"));
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(store.executeInSession(1, 0, delete("a")))
          .as("the session record was written once space was free")
          .isEqualTo(new Response.Counted(1));
      assertThat(store.value("a")).isEqualTo("another's");
    }
  }

  /** The entries are already deleted, so evaluating the request again would count none. */
  @Test
  void deleteIsRetriedWithTheSameResultWhenItsSyncHitsAFullDisk() {
    FullDiskEngine engine = engine();
    try (ServedStore store = new ServedStore(engine, Durability.SYNC)) {
      for (String key : new String[] {"a", "b", "c", "d"}) {
        store.execute(put(key, "1"));
      }
      store.openSession();
      Request batch = new Request.Batch("k", Batch.builder().delete(utf8("b")).build());
      Request range = new Request.DeleteRange("k", KeyRange.of(utf8("c"), utf8("e")));
      assertThat(afterAFailedSync(engine, store, 1, delete("a")))
          .isEqualTo(new Response.Counted(1));
      assertThat(afterAFailedSync(engine, store, 2, batch)).isInstanceOf(Response.Written.class);
      assertThat(afterAFailedSync(engine, store, 3, range))
          .isEqualTo(new Response.Removed(2, false));
      assertThat(store.executeInSession(3, 0, range)).isEqualTo(new Response.Removed(2, false));
    }
  }

  private static Response afterAFailedSync(
      FullDiskEngine engine, ServedStore store, long sequence, Request request) {
    int before = engine.batchesWritten;
    engine.failsAfterWriting = true;
    Response response = store.executeInSession(sequence, 0, request);
    assertThat(engine.batchesWritten).as("written again, and synced").isEqualTo(before + 2);
    return response;
  }

  private static void assertNoSpace(ServedStore store, long sequence, Request request) {
    KvException rejected = failureOf(() -> store.executeInSession(sequence, 0, request));
    assertThat(rejected.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  /** The store was filled through the embedded API, so it has no session table yet. */
  @Test
  void serviceStartsOnAFullDiskAndServesReadsAndDeletes() {
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      kv.keyspace("k").put(utf8("a"), utf8("1"));
    }
    FullDiskEngine engine = engine();
    engine.full = true;
    try (ServedStore store = new ServedStore(engine)) {
      store.openSession();
      assertThat(store.value("a")).isEqualTo("1");
      assertNoSpace(store, 1, put("b", "1"));
      assertThat(store.executeInSession(1, 0, delete("a"))).isEqualTo(new Response.Counted(1));
      engine.full = false;
      assertThat(store.executeInSession(2, 0, put("b", "1"))).isInstanceOf(Response.Written.class);
    }
  }
}
