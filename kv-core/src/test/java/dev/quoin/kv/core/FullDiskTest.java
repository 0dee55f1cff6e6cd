package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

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
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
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
 * While the disk is full nothing can be written, and everything else works: for clients with a
 * session too, whose removals would leave a record.
 */
class FullDiskTest {
  @TempDir Path directory;

  /** An engine that has no room for values and tables while it is full, and always removes. */
  private static final class Small extends EngineDecorator {
    boolean full;

    /** Whether the next batch is written, but not synced for want of room. */
    boolean failsAfterWriting;

    /** How many batches were written. */
    int written;

    final Set<String> reserved = new HashSet<>();

    Small(StorageEngine inner) {
      super(inner);
    }

    private void refuseIfFull() {
      if (full) {
        throw KvException.notApplied(ErrorCode.NO_SPACE, "no room");
      }
    }

    @Override
    public Table table(String name) {
      if (!tableNames().contains(name)) {
        refuseIfFull();
      }
      return super.table(name);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      refuseIfFull();
      super.put(table, key, head, body, durability);
    }

    @Override
    public WriteBatch newBatch() {
      return new Counting(super.newBatch(), reserved);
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
      Counting counting = (Counting) batch;
      if (counting.hasPuts) {
        refuseIfFull();
      }
      super.write(counting.inner, durability);
      written++;
      if (failsAfterWriting) {
        failsAfterWriting = false;
        throw new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "no room to sync");
      }
    }
  }

  /** A batch that knows whether it needs room. */
  private static final class Counting implements WriteBatch {
    final WriteBatch inner;
    final Set<String> reserved;
    boolean hasPuts;

    Counting(WriteBatch inner, Set<String> reserved) {
      this.reserved = reserved;
      this.inner = inner;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body) {
      hasPuts |= !reserved.contains(table.name());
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
      hasPuts = false;
      inner.clear();
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  private Small engine() {
    return new Small(Stores.engine(directory));
  }

  @Test
  void leasesAreRenewedAndReleasedAndEntriesExpire() {
    VirtualTime time = new VirtualTime(1);
    Small engine = engine();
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
      try (Cursor cursor = engine.scan(engine.table(StoreLayout.table(1)), ScanRange.all())) {
        assertThat(cursor.next()).isFalse();
      }
      kv.dropKeyspace("k");
    }
  }

  @Test
  void clientsRemoveAndReadAndAreAnsweredAgain() {
    Small engine = engine();
    try (Service served = new Service(engine)) {
      for (String key : new String[] {"a", "b", "c", "d", "e"}) {
        served.plainly(Service.put(key, "1"));
      }
      engine.full = true;
      served.openSession();
      assertNoRoom(served, 1, Service.put("f", "1"));
      assertThat(served.once(1, 0, Service.delete("a"))).isEqualTo(new Response.Counted(1));
      assertThat(served.once(1, 0, Service.delete("a"))).isEqualTo(new Response.Counted(1));
      assertThat(served.once(2, 0, Service.delete("a"))).isEqualTo(new Response.Counted(0));
      Request batch = new Request.Batch("k", Batch.builder().delete(utf8("b")).build());
      assertThat(served.once(3, 0, batch)).isInstanceOf(Response.Written.class);
      Request range = new Request.DeleteRange("k", KeyRange.of(utf8("c"), utf8("e")));
      assertThat(served.once(4, 0, range)).isEqualTo(new Response.Removed(2, false));
      assertThat(served.once(4, 0, range)).isEqualTo(new Response.Removed(2, false));
      assertThat(served.value("e")).isEqualTo("1");

      engine.full = false;
      assertThat(served.once(5, 0, Service.put("f", "1"))).isInstanceOf(Response.Written.class);
      served.plainly(Service.put("a", "another's"));
    }
    try (Service served = new Service(engine())) {
      assertThat(served.once(1, 0, Service.delete("a")))
          .as("its record was written once there was room")
          .isEqualTo(new Response.Counted(1));
      assertThat(served.value("a")).isEqualTo("another's");
    }
  }

  /** The entries are gone by then: looking again would find nothing to remove. */
  @Test
  void aRemovalThatWasWrittenBeforeTheDiskWasFullIsDoneAgainAndKeepsItsResult() {
    Small engine = engine();
    try (Service served = new Service(engine, Durability.SYNC)) {
      for (String key : new String[] {"a", "b", "c", "d"}) {
        served.plainly(Service.put(key, "1"));
      }
      served.openSession();
      Request batch = new Request.Batch("k", Batch.builder().delete(utf8("b")).build());
      Request range = new Request.DeleteRange("k", KeyRange.of(utf8("c"), utf8("e")));
      assertThat(afterAFailedSync(engine, served, 1, Service.delete("a")))
          .isEqualTo(new Response.Counted(1));
      assertThat(afterAFailedSync(engine, served, 2, batch)).isInstanceOf(Response.Written.class);
      assertThat(afterAFailedSync(engine, served, 3, range))
          .isEqualTo(new Response.Removed(2, false));
      assertThat(served.once(3, 0, range)).isEqualTo(new Response.Removed(2, false));
    }
  }

  private static Response afterAFailedSync(
      Small engine, Service served, long sequence, Request request) {
    int before = engine.written;
    engine.failsAfterWriting = true;
    Response response = served.once(sequence, 0, request);
    assertThat(engine.written).as("written again, and synced").isEqualTo(before + 2);
    return response;
  }

  private static void assertNoRoom(Service served, long sequence, Request request) {
    KvException refused =
        catchThrowableOfType(KvException.class, () -> served.once(sequence, 0, request));
    assertThat(refused.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  /** It was filled without a network, so that there never was a session. */
  @Test
  void aStoreIsServedOnAFullDisk() {
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      kv.keyspace("k").put(utf8("a"), utf8("1"));
    }
    Small engine = engine();
    engine.full = true;
    try (Service served = new Service(engine)) {
      served.openSession();
      assertThat(served.value("a")).isEqualTo("1");
      assertNoRoom(served, 1, Service.put("b", "1"));
      assertThat(served.once(1, 0, Service.delete("a"))).isEqualTo(new Response.Counted(1));
      engine.full = false;
      assertThat(served.once(2, 0, Service.put("b", "1"))).isInstanceOf(Response.Written.class);
    }
  }
}
