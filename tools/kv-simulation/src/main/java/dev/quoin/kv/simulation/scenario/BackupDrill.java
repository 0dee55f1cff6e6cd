package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupSchedule;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Retention;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.simulation.check.RestoreChecks;
import dev.quoin.kv.simulation.check.RestoreModel;
import dev.quoin.kv.simulation.check.SimulatedLocation;
import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.simulation.workload.RandomFaults;
import dev.quoin.kv.spi.backup.BackupSource;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDisks;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs scheduled backups and retention, with seconds in place of days, through the events that
 * threaten them. After each, every moment that the product calls restorable must restore exactly.
 */
final class BackupDrill implements AutoCloseable {
  enum Step {
    CLOCK_STEP,
    NEW_POOL,
    SPLIT,
    FAILOVER,
    RANDOM_FAULTS,
    DAMAGE,
    ROLLBACK,
    SECOND_WRITER,
    TAKE_OVER,
    DISASTER
  }

  private static final int STEPS = 5;
  private static final int MAX_CLOCK_ERROR_MILLIS = 15_000;
  private static final int MAX_SHARDS = 4;
  private static final int MAX_POLLS = 1_500;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final String ARCHIVED = "backup_archived_until";
  private static final String PROBLEM = "backup_problem";

  private final long seed;
  private final SplittableRandom random;
  private final SimulationOptions options;
  private final SimulatedLocation location = new SimulatedLocation();
  private final RestoreModel model = new RestoreModel();
  private final RestoreChecks checks;
  private final BackupConfig config;
  private final List<String> story = new ArrayList<>();
  private ClusterDriver owner;
  private Kv client;

  /** A second cluster with the same settings, which must be refused. */
  private @Nullable ClusterDriver rival;

  private Duration clockError = Duration.ZERO;

  /** Runs the random steps of a seed. */
  static Simulation.Outcome run(SimulationOptions options, long seed) {
    try (BackupDrill drill = new BackupDrill(options, seed)) {
      Step[] all = Step.values();
      return drill.run(drill.random.ints(STEPS, 0, all.length).mapToObj(i -> all[i]).toList());
    }
  }

  BackupDrill(SimulationOptions common, long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed).split();
    this.options = common.nodes(3).shards(random.nextInt(1, 3));
    Duration period = Duration.ofSeconds(random.nextInt(3) == 0 ? 600 : random.nextInt(1, 5));
    Retention retention =
        new Retention(random.nextInt(3), 0, 0, 0, Duration.ofSeconds(random.nextInt(1, 15)));
    BackupSchedule schedule =
        new BackupSchedule(
            last -> last.plus(period),
            Duration.ofMillis(random.nextInt(100, 1_300)),
            retention,
            Backup.DEFAULT_RATE);
    this.config = new BackupConfig(platform -> location, schedule, null, Path.of("/trials"));
    this.checks = new RestoreChecks(model, retention.log());
    try (ClusterDriver founded = ClusterDriver.start(options, seed)) {
      this.owner = fork(founded, ClusterDisks.of(founded));
    }
    this.client = owner.client();
  }

  /** Counts the exact restores as calls. Throws an {@link AssertionError} for a violation. */
  Simulation.Outcome run(List<Step> steps) {
    try {
      write();
      settle();
      for (Step step : steps) {
        say(step.toString());
        execute(step);
        write();
        if (random.nextBoolean()) {
          settle();
        } else {
          check();
        }
      }
      settle();
      return new Simulation.Outcome(seed, checks.restores(), steps.size(), owner.digest());
    } catch (RuntimeException | Error e) {
      throw new AssertionError(
          "seed %s: %s%nbackup drill: %s%n%s"
              .formatted(seed, e.getMessage(), story, owner.timeline()),
          e);
    }
  }

  private void execute(Step step) {
    switch (step) {
      case CLOCK_STEP -> stepClocks();
      case NEW_POOL -> createPool();
      case SPLIT -> split();
      case FAILOVER -> failOver();
      case RANDOM_FAULTS -> injectFaults();
      case DAMAGE -> damage();
      case ROLLBACK -> rollBack();
      case SECOND_WRITER -> rehearse();
      case TAKE_OVER -> takeOver();
      case DISASTER -> {
        settle();
        replaceOwner(restoreLatest());
      }
    }
  }

  private void say(String event) {
    story.add(owner.world().time().nanos() / 1_000_000 + " ms " + event);
  }

  private ClusterDriver fork(ClusterDriver from, ClusterDisks disks) {
    return from.fork(
        disks,
        options,
        ClusterDriver.QUICK_LAYOUT,
        node -> {
          node.setBackupsAtStart(config);
          node.setClockAtStart(clockError);
        });
  }

  private void stepClocks() {
    setClocks(Duration.ofMillis(random.nextInt(-MAX_CLOCK_ERROR_MILLIS, MAX_CLOCK_ERROR_MILLIS)));
  }

  void setClocks(Duration error) {
    clockError = error;
    say("all clocks are off by " + clockError);
    for (String name : owner.nodes()) {
      owner.node(name).setClock(clockError);
      owner.node(name).setClockAtStart(clockError);
    }
  }

  private void createPool() {
    if (random.nextBoolean()) {
      stepClocks();
      pass(Duration.ofSeconds(1));
    }
    String name = "pool" + story.size();
    List<Long> older = read(Export::layout).orderedGroups();
    owner.setUp(new Request.CreatePool(name, PoolMode.RAFT, 1, ""));
    model.created(name, read(export -> RestoreModel.now(export, older)));
    owner.setUp(new Request.CreateKeyspace(name, name, RouteRule.tag()));
    write(name);
  }

  private void split() {
    Layout.Pool pool = read(Export::layout).pools().get(0);
    if (pool.groups().size() < MAX_SHARDS) {
      await("the replicas to settle", owner::isSettled);
      owner.setUp(
          new Request.Administer(Request.Action.SPLIT_POOL, pool.name(), pool.groups().size()));
      write();
      await("the split to finish", owner::isSettled);
    }
  }

  /** Returns the node that runs the backups. */
  static String leader(ClusterDriver cluster) {
    Supplier<@Nullable String> leader =
        () ->
            Objects.requireNonNull(cluster.shardMap().pools().get(CatalogState.CATALOG_POOL))
                .shards()
                .get(0)
                .leader();
    cluster.until("the catalog to have a leader", () -> leader.get() != null);
    return Objects.requireNonNull(leader.get());
  }

  private void failOver() {
    String leader = leader(owner);
    if (random.nextBoolean()) {
      owner.losePower(leader);
      write();
      owner.restart(leader);
    } else {
      owner.pause(leader);
      write();
      owner.resume(leader);
    }
  }

  private void injectFaults() {
    RandomFaults faults = new RandomFaults(owner, Mix.of(random.nextLong(), 1, 1));
    // A copy of a corrupted disk would stop a node that no fault explains.
    faults.assumeNoRedundancy();
    faults.begin();
    owner.after(3_000, faults::end);
    while (!faults.hasEnded()) {
      write(Kv.DEFAULT_KEYSPACE);
    }
    await(
        "the delayed calls to arrive",
        () ->
            owner.isServing()
                && owner.world().peerFaults().isDrained()
                && owner.world().clientFaults().isDrained());
  }

  /**
   * Lets backups and pruning run on damage that they do not know of. The operator then verifies.
   */
  private void damage() {
    for (int i = random.nextInt(4); i >= 0; i--) {
      say(location.damage(random));
    }
    checks.damaged();
    check();
    write();
    pass(Duration.ofSeconds(random.nextInt(4)));
    check();
    try (Backups backups = location.open(owner.world())) {
      if (!backups.list().isEmpty()) {
        backups.verify();
      }
    }
  }

  private void rollBack() {
    ClusterDisks snapshot = ClusterDisks.of(owner);
    write();
    if (random.nextBoolean()) {
      settle();
    }
    if (random.nextInt(3) == 0) {
      stepClocks();
    }
    replaceOwner(snapshot);
  }

  private void replaceOwner(ClusterDisks disks) {
    read(model::observe);
    owner.close();
    model.endEra(location.endMillis());
    owner = fork(owner, disks);
    client = owner.client();
  }

  private ClusterDisks restoreLatest() {
    try (Backups backups = location.open(owner.world())) {
      return ClusterDisks.restored(backups.latest(), owner.nodes(), options, random.nextLong());
    }
  }

  private ClusterDriver startRival() {
    settle();
    ClusterDisks disks = random.nextBoolean() ? ClusterDisks.of(owner) : restoreLatest();
    pass(Duration.ofSeconds(1));
    ClusterDriver copy = fork(owner, disks);
    rival = copy;
    pass(POLL);
    model.write(copy.client(), Kv.DEFAULT_KEYSPACE, random);
    write();
    pass(Duration.ofSeconds(3));
    check();
    awaitRefusal(copy);
    return copy;
  }

  private void awaitRefusal(ClusterDriver cluster) {
    await(
        "the second writer to be refused",
        () -> facts(cluster, PROBLEM).anyMatch(problem -> problem.contains("--take-over")));
  }

  private void rehearse() {
    startRival();
    if (random.nextBoolean()) {
      say("the owner has an outage");
      owner.nodes().forEach(owner::kill);
      pass(Duration.ofSeconds(10));
      owner.nodes().forEach(owner::restart);
    }
    settle();
    stopRival();
  }

  private void takeOver() {
    ClusterDriver copy = startRival();
    read(model::observe);
    model.endEra(location.endMillis());
    ClusterDriver former = owner;
    rival = former;
    owner = copy;
    client = copy.client();
    World world = copy.world();
    SimulatedProcess process = new SimulatedProcess(world.time(), random.split(), world::defect);
    Platform platform =
        new Platform(process, process, random.split()::nextLong, new CrashableFiles());
    try (Backups backups = Backups.open(location, platform, warning -> {})) {
      copy.thread("take-over", () -> Backup.of(client).takingOver().to(backups));
      copy.join();
    }
    model.write(former.client(), Kv.DEFAULT_KEYSPACE, random);
    awaitRefusal(former);
    settle();
    stopRival();
  }

  private void stopRival() {
    if (rival != null) {
      rival.close();
      rival = null;
    }
  }

  private void write() {
    List<String> keyspaces =
        owner.catalog().keyspaces().keySet().stream()
            .filter(name -> !name.equals(Identity.ACCOUNTS))
            .sorted()
            .toList();
    for (int i = random.nextInt(3, 12); i > 0; i--) {
      write(keyspaces.get(random.nextInt(keyspaces.size())));
    }
  }

  private void write(String keyspace) {
    try {
      model.write(client, keyspace, random);
    } catch (KvException e) {
      owner.world().trace().say("a write fails: " + e.getMessage());
    }
    pass(Duration.ofMillis(random.nextInt(2, 300)));
  }

  /** Lets time pass for both clusters, in turns. */
  private void pass(Duration time) {
    long end = Math.max(nanos(owner), rival == null ? 0 : nanos(rival)) + time.toNanos();
    while (true) {
      ClusterDriver behind = rival != null && nanos(rival) < nanos(owner) ? rival : owner;
      if (nanos(behind) >= end) {
        return;
      }
      behind.run(Duration.ofNanos(Math.min(POLL.toNanos(), end - nanos(behind))));
    }
  }

  private static long nanos(ClusterDriver cluster) {
    return cluster.world().time().nanos();
  }

  private void await(String what, BooleanSupplier condition) {
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      if (polls == MAX_POLLS) {
        throw new AssertionError(
            "timed out waiting for %s; the nodes report %s and %s"
                .formatted(what, reported(), facts(owner, PROBLEM).toList()));
      }
      pass(POLL);
    }
  }

  private <T> T read(Function<Export, T> read) {
    for (int polls = 0; ; polls++) {
      try {
        return read.apply(new RemoteExport(((BackupSource) client)::export));
      } catch (KvException e) {
        if (!e.code().isRetryable() || polls == MAX_POLLS) {
          throw e;
        }
        pass(POLL);
      }
    }
  }

  private static Stream<String> facts(ClusterDriver cluster, String name) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.ofNullable(cluster.node(node).facts().all().get(name)));
  }

  private List<Instant> reported() {
    return facts(owner, ARCHIVED).map(Instant::parse).toList();
  }

  /** Waits until every node reports, and the location shows, that all writes can be restored. */
  private void settle() {
    Instant goal = Instant.ofEpochMilli(Math.max(read(model::observe), location.endMillis()));
    try (Backups backups = location.open(owner.world())) {
      await(
          "backups up to " + goal,
          () ->
              reported().stream().filter(goal::isBefore).count() == options.nodes()
                  && facts(owner, PROBLEM).findAny().isEmpty()
                  && backups.windows().stream().anyMatch(window -> window.last().isAfter(goal)));
    }
    check();
  }

  private void check() {
    SimulatedLocation copy = location.copy();
    List<Instant> reported = reported();
    read(model::observe);
    checks.check(copy, reported, owner.world());
  }

  @Override
  public void close() {
    stopRival();
    owner.close();
  }
}
