package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.Failures.failureOf;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A full disk rejects puts, but reads and deletes work, even deletes that need a session record.
 */
class FullDiskTest {
  @TempDir Path directory;

  /** An engine that rejects new values and tables while it is full, but accepts deletes. */
  private static final class FullDiskEngine extends EngineDecorator {
    boolean full;

    /** Whether the next batch is written but then fails to sync for lack of space. */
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
      rejectIfFull();
      super.put(table, key, head, body, durability);
    }

    @Override
    public WriteBatch newBatch() {
      return new TrackingBatch(super.newBatch(), reserved);
    }

    /** Leaves out the session table, to cover engines without a reserve for it. */
    @Override
    public void keepRoomFor(Table table) {
      if (StoreLayout.isKeyspace(table.name())) {
        reserved.add(table.name());
      }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      TrackingBatch tracking = (TrackingBatch) batch;
      if (tracking.needsSpace) {
        rejectIfFull();
      }
      super.write(tracking.inner, durability);
      batchesWritten++;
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
