package dev.quoin.kv.pairs;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.OrdinaryTenant.KEYSPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The callers that use the API alone. */
final class KeyCallers {
  private KeyCallers() {}

  /** Has a key that its rounds overwrite, and a counter that its rival increments. */
  abstract static class OfKeys implements Caller {
    final OrdinaryTenant tenant;
    final Keyspace keyspace;
    final Bytes key;
    final Bytes counter;

    OfKeys(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.keyspace = tenant.kv().keyspace(KEYSPACE);
      this.key = utf8(getClass().getSimpleName() + "/key");
      this.counter = utf8(getClass().getSimpleName() + "/counter");
    }

    final Bytes value(String id) {
      return utf8(tenant.value(id));
    }

    static long number(Optional<Entry> entry) {
      return entry.map(found -> Codec.int64().decode(found.value())).orElse(0L);
    }

    @Override
    public void freeSpace() {
      keyspace.delete(key);
    }

    @Override
    public boolean contend() {
      keyspace.increment(counter, 1);
      return true;
    }
  }

  static final class Reads extends OfKeys {
    Reads(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Keyspace own = tenant.anyKv().keyspace(KEYSPACE);
      Bytes value = value(id);
      own.put(key, value);
      long count = own.increment(counter, 1);
      for (Consistency level : List.of(Consistency.SEQUENTIAL, Consistency.LINEARIZABLE)) {
        ReadOptions options = ReadOptions.of(level);
        assertThat(own.get(key, options).map(Entry::value)).as("%s", level).contains(value);
        assertThat(number(own.get(counter, options))).isGreaterThanOrEqualTo(count);
        assertThat(own.getAll(List.of(key, counter), options)).hasSize(2);
      }
      assertThat(own.scan(Scan.prefix(key)).entries()).extracting(Entry::value).contains(value);
      ReadOptions eventual = ReadOptions.of(Consistency.EVENTUAL);
      tenant.await(
          "an eventual read",
          tenant.nanos(),
          () -> own.get(key, eventual).map(Entry::value).equals(Optional.of(value)));
    }

    @Override
    public void read() {
      for (Consistency level :
          List.of(Consistency.EVENTUAL, Consistency.SEQUENTIAL, Consistency.LINEARIZABLE)) {
        assertThat(keyspace.get(utf8("absent"), ReadOptions.of(level))).isEmpty();
      }
    }
  }

  /** Has a client of its own, which makes no call while the keyspace is absent. */
  static final class QuietClient extends OfKeys {
    private final Keyspace own;

    QuietClient(OrdinaryTenant tenant) {
      super(tenant);
      this.own = tenant.newKv().keyspace(KEYSPACE);
    }

    @Override
    public void round(String id) {
      for (int i = 0; i < 4; i++) {
        Bytes value = value(id + "-" + i);
        own.put(key, value);
        assertThat(own.get(key, ReadOptions.of(Consistency.SEQUENTIAL)).map(Entry::value))
            .as("a sequential read of the client's own write")
            .contains(value);
      }
      assertThat(own.increment(counter, 1)).isPositive();
      assertThat(own.deleteRange(KeyRange.prefix(key))).isOne();
    }
  }

  static final class Swaps extends OfKeys {
    Swaps(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Bytes first = value(id);
      Bytes second = value(id + "b");
      keyspace.put(key, first);
      assertThat(keyspace.getAndPut(key, second, Expiry.NEVER).map(Entry::value)).contains(first);
      long count = keyspace.increment(counter, 1);
      assertThat(number(keyspace.getAndDelete(counter))).isGreaterThanOrEqualTo(count);
    }

    @Override
    public void freeSpace() {
      Optional<Entry> stored = keyspace.get(key);
      assertThat(keyspace.getAndDelete(key)).isEqualTo(stored);
    }
  }

  static final class Transactions extends OfKeys {
    Transactions(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Kv kv = tenant.anyKv();
      Bytes value = value(id);
      long count =
          kv.transact(tx -> {
            long next = number(tx.get(KEYSPACE, counter)) + 1;
            tx.put(KEYSPACE, counter, Codec.int64().encode(next));
            tx.put(KEYSPACE, key, value);
            return next;
          });
      assertThat(keyspace.get(key).map(Entry::value)).contains(value);
      assertThat(number(keyspace.get(counter))).isGreaterThanOrEqualTo(count);
    }

    @Override
    public void read() {
      Optional<Entry> found = tenant.kv().transact(tx -> tx.get(KEYSPACE, utf8("absent")));
      assertThat(found).isEmpty();
    }

    @Override
    public void freeSpace() {
      tenant.kv().inTransaction(tx -> tx.delete(KEYSPACE, key));
    }
  }

  /**
   * Keeps each transaction open from one round to the next, and so through the events. No other
   * caller writes its key, so only the loss of the keyspace is a conflict.
   */
  static final class Handles extends OfKeys {
    private @Nullable OpenTransaction open;
    private Optional<Entry> seen = Optional.empty();

    Handles(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      OpenTransaction earlier = open;
      open = null;
      Bytes value = value(id);
      if (earlier == null || !commitUnlessLost(earlier, value)) {
        keyspace.put(key, value);
      }
      OpenTransaction next = tenant.kv().begin();
      List<Scan> scans = List.of(Scan.prefix(key), Scan.prefix(counter));
      assertThat(next.unchecked().scanAll(KEYSPACE, scans).getFirst().entries())
          .extracting(Entry::value)
          .containsExactly(value);
      seen = next.get(KEYSPACE, key);
      open = next;
    }

    private boolean commitUnlessLost(OpenTransaction tx, Bytes value) {
      tx.put(KEYSPACE, key, value);
      tx.increment(KEYSPACE, counter, 1);
      try {
        tx.commit();
        return true;
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONFLICT) {
          throw e;
        }
        assertThat(keyspace.get(key)).as("the entry after %s", e).isNotEqualTo(seen);
        return false;
      }
    }

    @Override
    public void read() {
      try (OpenTransaction tx = tenant.kv().begin()) {
        assertThat(tx.unchecked().get(KEYSPACE, utf8("absent"))).isEmpty();
      }
    }
  }

  static final class Snapshots extends OfKeys {
    Snapshots(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Bytes value = value(id);
      keyspace.put(key, value);
      var _ =
          tenant
              .kv()
              .read(
                  Set.of(KEYSPACE),
                  view -> {
                    Optional<Entry> count = view.get(KEYSPACE, counter);
                    keyspace.put(key, value("later"));
                    assertThat(view.get(KEYSPACE, key).map(Entry::value)).contains(value);
                    return assertThat(view.get(KEYSPACE, counter)).isEqualTo(count);
                  });
    }

    @Override
    public void read() {
      Optional<Entry> found =
          tenant.kv().read(Set.of(KEYSPACE), view -> view.get(KEYSPACE, utf8("absent")));
      assertThat(found).isEmpty();
    }

    @Override
    public boolean usesSnapshots() {
      return true;
    }
  }

  /** Keeps one watch for as long as the keyspace lives, and resumes it from its token at times. */
  static final class Watches extends OfKeys {
    private static final KeyRange RANGE = KeyRange.prefix(utf8("Watches/"));

    /** Enough that each node serves some of them after an event. */
    private static final int IDLE_WATCHES = 8;

    private final List<Watch> idle = new ArrayList<>();
    private @Nullable Watch watch;
    private long openedNanos;
    private int polls;

    Watches(OrdinaryTenant tenant) {
      super(tenant);
    }

    private Watch watch() {
      if (watch == null) {
        openedNanos = tenant.nanos();
        watch = keyspace.watch(RANGE);
      }
      return watch;
    }

    /** Only a drop or an eventual pool may end the watch, and only with the documented code. */
    private Optional<Change> next(Duration time) {
      try {
        if (++polls % 5 == 0) {
          Watch old = watch();
          old.close();
          watch = keyspace.watch(RANGE, WatchOptions.DEFAULT.from(old.token()));
        }
        return watch().next(time);
      } catch (KvException e) {
        if (!(e.code() == ErrorCode.NOT_FOUND && tenant.wasDroppedSince(openedNanos))
            && !(e.code() == ErrorCode.UNSUPPORTED && tenant.wasInEventualPoolSince(openedNanos))) {
          throw new AssertionError("the watch has ended: " + e);
        }
        if (watch != null) {
          watch.close();
        }
        watch = null;
        return Optional.empty();
      }
    }

    @Override
    public void round(String id) {
      pollIdleWatches();
      var _ = watch();
      Bytes value = value(id);
      keyspace.put(key, value);
      while (true) {
        Optional<Change> change = next(Duration.ofSeconds(30));
        assertThat(watch == null || change.isPresent()).as("the change has arrived").isTrue();
        if (watch == null || change.orElseThrow().value().equals(Optional.of(value))) {
          return;
        }
      }
    }

    @Override
    public void read() {
      pollIdleWatches();
      var _ = next(Duration.ofSeconds(1));
    }

    /** These watch a keyspace that is never written, so no event may end them. */
    private void pollIdleWatches() {
      while (idle.size() < IDLE_WATCHES) {
        idle.add(tenant.kv().keyspace("unwritten").watch(RANGE));
      }
      for (Watch each : idle) {
        long began = tenant.nanos();
        try {
          assertThat(each.next(Duration.ofMillis(50))).isEmpty();
        } catch (KvException e) {
          // The time is too short to try another node, and the manual says to call again.
          boolean isUnanswered =
              e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.DEADLINE_EXCEEDED;
          if (!isUnanswered || !tenant.wasDisturbedSince(began)) {
            throw e;
          }
        }
      }
    }
  }

  static final class Locks extends OfKeys {
    private long lastToken;
    private int holders;
    private boolean mayLeaveEntry;
    private @Nullable Lease outlasting;

    Locks(OrdinaryTenant tenant) {
      super(tenant);
    }

    private void whileLocked(Lease lease, Runnable work) {
      try (Hold hold = lease.lock("Locks").lock(Duration.ofSeconds(30))) {
        assertThat(hold.token()).isGreaterThan(lastToken);
        lastToken = hold.token();
        assertThat(++holders).as("holders").isOne();
        try {
          work.run();
        } finally {
          holders--;
        }
      }
    }

    private void withLease(Consumer<Lease> work) {
      Lease lease = tenant.kv().lease(Duration.ofSeconds(20));
      try {
        work.accept(lease);
      } finally {
        tenant.despiteDrops(lease::close);
      }
    }

    @Override
    public void round(String id) {
      mayLeaveEntry = true;
      Bytes value = value(id);
      withLease(lease -> {
        whileLocked(lease, () -> lease.put(KEYSPACE, key, value));
        assertThat(keyspace.get(key).map(Entry::value)).contains(value);
      });
      assertThat(keyspace.get(key)).as("the entry of a closed lease").isEmpty();
    }

    /** The first call precedes the drop, and leaves an entry for it. */
    @Override
    public void stopWriting() {
      if (mayLeaveEntry) {
        mayLeaveEntry = false;
        outlasting = tenant.kv().lease(Duration.ofHours(1));
        outlasting.put(KEYSPACE, utf8("Locks/outlasting"), utf8("1"));
      }
    }

    @Override
    public void read() {
      if (outlasting != null && !tenant.kv().keyspaces().contains(KEYSPACE)) {
        tenant.despiteDrops(outlasting::close);
        outlasting = null;
      }
      assertThat(keyspace.get(utf8("Locks/absent"))).isEmpty();
    }

    @Override
    public boolean contend() {
      withLease(lease -> whileLocked(lease, super::contend));
      return true;
    }
  }

  static final class BackingUp extends OfKeys {
    BackingUp(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Bytes value = value(id);
      keyspace.put(key, value);
      assertThat(backUp().get(key))
          .isNotNull()
          .matches(row -> row.toUtf8().endsWith(value.toUtf8()));
    }

    @Override
    public void read() {
      assertThat(backUp()).doesNotContainKey(utf8("absent"));
    }

    private Map<Bytes, @Nullable Bytes> backUp() {
      Map<Bytes, @Nullable Bytes> stored = new HashMap<>();
      try (Backups backups = tenant.newBackupLocation()) {
        Instant moment = Backup.of(tenant.kv()).to(backups).moment();
        backups.at(moment).replay(row -> stored.put(row.key(), row.stored()));
      }
      return stored;
    }

    @Override
    public boolean usesSnapshots() {
      return true;
    }
  }
}
