package dev.quoin.kv.pairs;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.OrdinaryTenant.KEYSPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.records.Counters;
import dev.quoin.kv.records.DuplicateException;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.Job;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Schedule;
import dev.quoin.kv.records.Sequence;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.WorkerOptions;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The callers that use a record store. Each row is a text, whose first word is indexed. */
final class RecordCallers {
  private static final Index<String, String> BY_WORD =
      Index.of("word", String.class, RecordCallers::word);
  private static final Index<String, String> UNIQUE =
      Index.unique("unique", String.class, RecordCallers::word);
  private static final WorkerOptions OPTIONS =
      WorkerOptions.DEFAULT.claimTime(Duration.ofSeconds(6));

  /** How often a handler may start for one job or occurrence, however long an event lasts. */
  private static final int MAX_STARTS = 8;

  private RecordCallers() {}

  private static String word(String row) {
    return row.split("\\.", 2)[0];
  }

  private static RecordStore store(OrdinaryTenant tenant, Kv kv, String name) {
    return RecordStore.of(kv, KEYSPACE, name).withPlatform(tenant.platform());
  }

  static final class Tables implements Caller {
    private final OrdinaryTenant tenant;

    Tables(OrdinaryTenant tenant) {
      this.tenant = tenant;
    }

    /** An application may make a table object for each call. */
    private Table<String, String> table(Kv kv) {
      return store(tenant, kv, "tables").table("rows", String.class, Codec.utf8(), BY_WORD);
    }

    @Override
    public void round(String id) {
      Table<String, String> rows = table(tenant.anyKv());
      rows.put("own", tenant.value(id));
      assertThat(rows.by(BY_WORD).equalTo(id).stream().map(Row::key)).containsExactly("own");
      assertThat(rows.update("own", row -> "x" + row)).isPresent();
      assertThat(rows.by(BY_WORD).equalTo(id).count()).isZero();
      rows.put("busy", "b" + id);
    }

    @Override
    public void read() {
      assertThat(table(tenant.kv()).by(BY_WORD).equalTo("absent").count()).isZero();
    }

    @Override
    public void freeSpace() {
      table(tenant.kv()).drop();
      assertThat(table(tenant.kv()).count()).isZero();
    }

    @Override
    public boolean contend() {
      table(tenant.kv()).put("busy", "rival" + tenant.nanos());
      return true;
    }
  }

  static final class BulkCalls implements Caller {
    private static final int ROWS = 6;

    private final OrdinaryTenant tenant;
    private final Table<Integer, String> rows;

    BulkCalls(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.rows =
          store(tenant, tenant.kv(), "bulk").table("rows", Integer.class, Codec.utf8(), BY_WORD);
    }

    @Override
    public void round(String id) {
      freeSpace();
      Map<Integer, String> batch = new TreeMap<>();
      while (batch.size() < ROWS) {
        batch.put(batch.size(), tenant.value(id));
      }
      rows.putAll(batch);
      assertThat(rows.getAll(batch.keySet())).hasSize(ROWS).containsEntry(1, batch.get(1));
      assertThat(rows.by(BY_WORD).equalTo(id).count()).isBetween(ROWS - 1L, (long) ROWS);
    }

    @Override
    public void read() {
      assertThat(rows.getAll(List.of(-1, -2))).isEmpty();
    }

    @Override
    public void freeSpace() {
      rows.by(BY_WORD).all().deleteAll();
      assertThat(rows.get(1)).isEmpty();
    }

    @Override
    public boolean contend() {
      rows.put(0, "rival" + tenant.nanos());
      return true;
    }
  }

  /** In each round, a deployment adds a unique index to a new table. */
  static final class IndexBuilds implements Caller {
    private final OrdinaryTenant tenant;
    private final RecordStore store;
    private String name = "none";

    IndexBuilds(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.store = store(tenant, tenant.kv(), "builds");
    }

    private Table<Integer, String> older() {
      return store.table(name, Integer.class, Codec.utf8());
    }

    @Override
    public void round(String id) {
      freeSpace();
      name = id;
      Table<Integer, String> newer = store.table(name, Integer.class, Codec.utf8(), UNIQUE);
      newer.awaitIndexes(Duration.ofMinutes(1));
      older().insert(1, tenant.value("ann"));
      try {
        newer.insert(2, "ann");
        throw new AssertionError("the unique index has admitted a duplicate");
      } catch (DuplicateException expected) {
        newer.insert(2, "bob");
      }
      newer.awaitIndexes(Duration.ofMinutes(1));
      assertThat(newer.by(UNIQUE).find("ann").map(Row::key)).contains(1);
    }

    @Override
    public void read() {
      Table<Integer, String> empty = store.table("empty", Integer.class, Codec.utf8(), UNIQUE);
      empty.awaitIndexes(Duration.ofMinutes(1));
      assertThat(empty.by(UNIQUE).find("ann")).isEmpty();
    }

    @Override
    public void freeSpace() {
      older().drop();
    }

    @Override
    public boolean contend() {
      var _ = older().update(1, row -> row + ".");
      return true;
    }
  }

  static final class Sequences implements Caller {
    private final OrdinaryTenant tenant;
    private final Sequence numbers;

    Sequences(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.numbers = store(tenant, tenant.kv(), "sequences").sequence("numbers");
    }

    @Override
    public void round(String id) {
      long first = numbers.next();
      long second = tenant.kv().transact(tx -> numbers.in(tx).next());
      assertThat(second).isGreaterThan(first);
    }

    @Override
    public boolean contend() {
      return numbers.next() > 0;
    }
  }

  /** Pays from a balance that its rival keeps changing. */
  static final class Balances implements Caller {
    private final OrdinaryTenant tenant;
    private final Counters<String> balances;

    Balances(OrdinaryTenant tenant) {
      this.tenant = tenant;
      this.balances = store(tenant, tenant.kv(), "counters").counters("balances", String.class);
    }

    @Override
    public void round(String id) {
      balances.increment("merchant", 5);
      balances.delete("customer");
      assertThat(pay("merchant", "customer", 5)).isTrue();
      assertThat(pay("customer", "merchant", 6)).isFalse();
      assertThat(balances.get("customer")).isEqualTo(5);
    }

    private boolean pay(String from, String to, long amount) {
      return tenant
          .kv()
          .transact(tx -> {
            boolean isEnough = balances.in(tx).tryDecrement(from, amount);
            balances.in(tx).increment(to, isEnough ? amount : 0);
            return isEnough;
          });
    }

    @Override
    public void read() {
      assertThat(balances.get("absent")).isZero();
    }

    @Override
    public void freeSpace() {
      balances.delete("customer");
    }

    @Override
    public boolean contend() {
      balances.increment("merchant", 1);
      return true;
    }
  }

  /** The workers keep running while the keyspace is absent. */
  static final class Jobs implements Caller {
    private final OrdinaryTenant tenant;
    private final WorkQueue<String> queue;
    private final Table<String, Long> effects;
    private final Map<String, Integer> starts = new HashMap<>();
    private int stuckJobs;

    Jobs(OrdinaryTenant tenant) {
      this.tenant = tenant;
      RecordStore store = store(tenant, tenant.kv(), "jobs");
      this.queue = store.queue("jobs", Codec.utf8());
      this.effects = store.table("effects", String.class, Codec.int64());
      queue.start(2, OPTIONS, this::handle);
    }

    /** Returns a caller whose queue also has the jobs of a tenant that stays at its quota. */
    static Jobs sharedWithAFullTenant(OrdinaryTenant tenant) {
      Jobs jobs = new Jobs(tenant);
      jobs.stuckJobs = 3;
      return jobs;
    }

    private void handle(Job<String> job) {
      if (job.payload().equals(LastingLoads.FULL_KEYSPACE)) {
        tenant.kv().keyspace(LastingLoads.FULL_KEYSPACE).put(utf8("report"), utf8(job.id()));
        return;
      }
      starts.merge(job.id(), 1, Integer::sum);
      tenant
          .kv()
          .inTransaction(tx -> {
            job.complete(tx);
            effects.in(tx).put(job.id(), effects.in(tx).get(job.id()).orElse(0L) + 1);
          });
    }

    @Override
    public void round(String id) {
      long began = tenant.nanos();
      for (int i = 0; i < stuckJobs; i++) {
        var _ = queue.addIfAbsent("stuck-" + i, LastingLoads.FULL_KEYSPACE);
      }
      assertThat(queue.addIfAbsent(id, tenant.value(id))).isTrue();
      tenant.await("job " + id, began, () -> queue.get(id).isEmpty());
      assertThat(effects.get(id)).contains(1L);
      assertThat(starts.get(id)).isBetween(1, MAX_STARTS);
      effects.delete(id);
    }

    @Override
    public void read() {
      assertThat(queue.get("absent")).isEmpty();
    }

    @Override
    public boolean contend() {
      return queue.addIfAbsent("busy", "x", Duration.ofDays(1)) && queue.delete("busy");
    }
  }

  static final class Tasks implements Caller {
    private final OrdinaryTenant tenant;
    private final List<Instant> completed = new ArrayList<>();
    private final Map<Instant, Integer> starts = new HashMap<>();
    private @Nullable Workers worker;

    Tasks(OrdinaryTenant tenant) {
      this.tenant = tenant;
    }

    private void handle(Job<Instant> job) {
      starts.merge(job.payload(), 1, Integer::sum);
      Bytes report = utf8(tenant.value(job.id()));
      tenant
          .kv()
          .inTransaction(tx -> {
            job.complete(tx);
            tx.put(KEYSPACE, utf8("{tasks}report"), report);
          });
      completed.add(job.payload());
    }

    @Override
    public void round(String id) {
      if (worker == null) {
        worker =
            store(tenant, tenant.kv(), "tasks")
                .task("report", Schedule.every(Duration.ofSeconds(1)))
                .start(OPTIONS, this::handle);
      }
      int before = completed.size();
      tenant.await("an occurrence", tenant.nanos(), () -> completed.size() > before);
      assertThat(completed).doesNotHaveDuplicates();
      assertThat(starts.values()).allMatch(count -> count <= MAX_STARTS);
    }

    /** A task creates its keyspace again, so the manual says to stop it. */
    @Override
    public void stopWriting() {
      if (worker != null) {
        worker.close();
        worker = null;
      }
    }
  }
}
