package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeAssembly;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.config.StoreConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One simulated node and its disk, across restarts. It runs a real {@link Node}, on a simulated
 * platform and network.
 */
public final class SimulatedNode {
  private static final long DEFAULT_MEMORY_BYTES = 1L << 30;

  private static final int KEYSPACE_LIMIT = 100;

  private static final int MAX_REQUESTS = 10_000;
  private static final long MAX_REQUEST_BYTES = 64 << 20;

  /** The maximum duration of a sync on a healthy disk. */
  private static final int SYNC_NANOS = 1_500_000;

  /**
   * The state that exists only while the node runs.
   *
   * @param injected the errors that the faults injected into this process can cause. They stay
   *     possible after a fault has ended, because an engine reports a failed write at its next use
   */
  private record Running(
      SimulatedProcess process,
      FaultyFiles files,
      PeerTransport peers,
      Node node,
      Cluster cluster,
      SimulatedServer server,
      Set<ErrorCode> injected) {}

  public final String name;
  final Endpoint peer;
  public final Endpoint endpoint;
  private final SimulationOptions options;
  private final NodeLimits limits;
  private Duration clockErrorAtStart = Duration.ZERO;
  private final LayoutOptions layout;
  private final World world;
  private final Map<String, Endpoint> founders;
  private final SplittableRandom random;
  private final EngineFaults engines;
  private CrashableFiles disk = new CrashableFiles();
  private @Nullable Running running;
  private long slowSyncNanos;
  private long longestApplyRows;
  private @Nullable BackupConfig backup;

  /** Not the budget of the process, whose other stores would make the simulation irreproducible. */
  private long memoryBytes = DEFAULT_MEMORY_BYTES;

  private long diskBytes = Long.MAX_VALUE;

  /**
   * Whether a bit has been flipped outside the replicas' directories, as in the log. That is the
   * only damage for which a node may stop, and it may not have been detected yet.
   */
  private boolean corrupted;

  SimulatedNode(
      String name,
      Endpoint peer,
      Endpoint endpoint,
      SimulationOptions options,
      NodeLimits limits,
      LayoutOptions layout,
      World world,
      Map<String, Endpoint> founders) {
    this.layout = layout;
    this.name = name;
    this.peer = peer;
    this.endpoint = endpoint;
    this.options = options;
    this.limits = limits;
    this.world = world;
    this.founders = founders;
    this.random = world.random().split();
    this.engines = new EngineFaults(options.engine());
  }

  /** Starts the node on its disk, or on an empty disk if corruption prevents that. */
  public void start() {
    world.trace().say(name + " starts");
    try {
      startOnDisk();
    } catch (KvException e) {
      if (!corrupted) {
        throw e;
      }
      world.trace().say(name + " fails to start: " + e.getMessage());
      replaceDisk();
      startOnDisk();
    }
  }

  public void replaceDisk() {
    world.trace().say(name + " gets an empty disk");
    disk = new CrashableFiles();
    engines.diskReplaced();
    corrupted = false;
  }

  /** Gives a node that has not started yet a disk with its directory. */
  public void useDisk(CrashableFiles prepared) {
    disk = prepared;
  }

  public boolean hasFile(Path path) {
    return disk.exists(path);
  }

  /**
   * Returns the size of the node's files, without the spare files that the log may keep. A calm
   * node has one, and a node that has once kept entries for an absent peer has the maximum.
   */
  public long usedDiskBytes() {
    Path log = Path.of("/" + name, "log");
    int allowed = MmapLogOptions.at(log).spareFiles();
    try {
      long bytes = disk.usedBytes();
      for (Path file : disk.exists(log) ? disk.list(log) : List.<Path>of()) {
        if (file.toString().endsWith(".spare") && allowed-- > 0) {
          bytes -= disk.size(file);
        }
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a snapshot of the disk. */
  public CrashableFiles copyDisk() {
    return disk.snapshot();
  }

  /** Sets the scheduled backups of every later start. */
  public void setBackupsAtStart(@Nullable BackupConfig config) {
    backup = config;
  }

  private void startOnDisk() {
    SimulatedProcess process = new SimulatedProcess(world.time(), random.split(), world::defect);
    process.setClock(clockErrorAtStart);
    if (limits.clockSkew() != null) {
      process.setSkew(randomSkewMillis());
      world.trace().say("the skew of %s is %s ms".formatted(name, process.skewMillis()));
    }
    FaultyFiles files = new FaultyFiles(new SizedDisk(disk));
    SplittableRandom own = random.split();
    Platform platform = new Platform(process, process, own::nextLong, files);
    SimulatedPeers peers = new SimulatedPeers(name, world, process);
    SimulatedServer server = new SimulatedServer(world, process, options.door());
    NodeBuilder builder =
        Node.builder()
            .settings(NodeSettings.of(config()))
            .platform(platform)
            .engine(engines)
            .transport(server)
            .log(options.log())
            .peerTransport(peers.factory())
            .consensus(ScheduledLoop.consensus(process, this::syncNanos, this::apply))
            .dispatchListener(defectListener(process))
            .storageListener(StorageListener.NONE)
            .clusterListener(leaderListener());
    NodeAssembly.Tuning tuning =
        new NodeAssembly.Tuning(
            false,
            limits.snapshotEvery(),
            layout.parentRetention(),
            cluster ->
                cluster.toBuilder()
                    .memoryBytes(memoryBytes)
                    .acceptsPlainLog(true)
                    .tombstoneGrace(limits.tombstoneGrace())
                    .executions(world::newExecutionListener)
                    .build(),
            SimulatedLogins::hash);
    Node node = NodeAssembly.start(builder, tuning);
    running =
        new Running(
            process,
            files,
            peers,
            node,
            Objects.requireNonNull(node.cluster()),
            server,
            EnumSet.noneOf(ErrorCode.class));
    var _ = node.deviceFailure().thenAccept(why -> failed(process, why));
  }

  private NodeConfig config() {
    ClusterConfig cluster =
        new ClusterConfig(
            founders,
            World.HOST,
            LoopbackTransport.NAME,
            peer,
            peer,
            options.shards(),
            options.heartbeat(),
            limits.bytes(),
            null,
            maxClockSkew(),
            layout.zone(),
            layout.repairDelay(),
            true,
            false);
    StoreConfig store =
        new StoreConfig(
            options.engine().name(),
            Path.of("/" + name),
            Durability.SYNC,
            true,
            SizeLimits.DEFAULT.keyBytes(),
            SizeLimits.DEFAULT.valueBytes(),
            KEYSPACE_LIMIT,
            options.settings());
    ListenerConfig listener =
        new ListenerConfig(
            "main", LoopbackTransport.NAME, ListenOptions.at(endpoint), Map.of(), null);
    return new NodeConfig(
        name,
        "simulation",
        cluster,
        store,
        limits.sessions(),
        List.of(listener),
        dispatch(),
        Duration.ZERO,
        SimulatedLogins.security(options),
        backup,
        ConsensusFactory.DEFAULT_NAME,
        Set.of("quoin.cluster.consensus"));
  }

  /** Runs every request on the thread that submits it, which is the simulation's. */
  private static DispatchOptions dispatch() {
    return new DispatchOptions(
        DispatchOptions.modelFor(true),
        1,
        MAX_REQUESTS,
        Duration.ofSeconds(10),
        Duration.ofSeconds(10),
        0,
        MAX_REQUESTS,
        false,
        MAX_REQUESTS,
        MAX_REQUEST_BYTES);
  }

  private DispatchListener defectListener(SimulatedProcess process) {
    return new DispatchListener() {
      @Override
      public void defect(RequestKind kind, Throwable defect) {
        if (!process.isOver()) {
          world.defect(defect);
        }
      }
    };
  }

  private ClusterListener leaderListener() {
    return new ClusterListener() {
      @Override
      public void ledBy(long group, @Nullable String leader, int term) {
        world.invariants().ledBy(name, group, leader, term);
      }

      @Override
      public void replicasDiffer(long group) {
        String finding = name + " finds that the replicas of group " + group + " differ";
        if (!world.expectsDifferences()) {
          world.invariants().broken(finding, new AssertionError(finding));
        }
      }
    };
  }

  private void apply(Runnable task) {
    long before = engines.scannedRows();
    task.run();
    longestApplyRows = Math.max(longestApplyRows, engines.scannedRows() - before);
  }

  /**
   * Returns the most rows that one task has scanned since the last call, on the threads that apply
   * the writes of all shards. Work takes no simulated time, so this stands for their longest stall.
   */
  public long takeLongestApplyRows() {
    long rows = longestApplyRows;
    longestApplyRows = 0;
    return rows;
  }

  private long syncNanos() {
    return slowSyncNanos + random.nextInt(SYNC_NANOS);
  }

  /** Kills the process after a fatal failure, which is a violation unless a fault explains it. */
  private void failed(SimulatedProcess process, KvException why) {
    if (!process.isOver()) {
      world.trace().say(name + " stops: " + why.getMessage());
      boolean isDamage = corrupted && why.code() == ErrorCode.DAMAGED;
      if (!isDamage && !running().injected.contains(why.code())) {
        world
            .invariants()
            .broken(name + " stopped without an injected cause: " + why.getMessage(), why);
      }
      kill();
    }
  }

  private Running running() {
    if (running == null) {
      throw new IllegalStateException("node " + name + " is not running");
    }
    return running;
  }

  public boolean isRunning() {
    return running != null;
  }

  public boolean isReady() {
    return running != null && running.node.isReady();
  }

  /** Returns the facts with which the node describes itself. */
  public StatusFacts facts() {
    return new StatusFacts(running().node.facts());
  }

  /** Returns the reasons that this node sees why no node may stop. */
  public List<String> stopObstacles() {
    return Objects.requireNonNull(running().node.cluster()).memberStatus().stopObstacles();
  }

  public boolean isPaused() {
    return running != null && running.process.isPaused();
  }

  /** Returns a deadline on the clock of this node. */
  public long deadline(Duration timeout) {
    return running().process.nanos() + timeout.toNanos();
  }

  /** Submits a catalog command through this node. */
  public CompletableFuture<?> change(CatalogCommand command, Duration timeout) {
    Running now = running();
    long deadline = deadline(timeout);
    CompletableFuture<Object> changed = new CompletableFuture<>();
    now.process.run(() -> {
      var _ =
          now.cluster
              .change(command, deadline)
              .whenComplete((done, failure) -> {
                if (failure == null) {
                  changed.complete(done);
                } else {
                  changed.completeExceptionally(failure);
                }
              });
    });
    return changed;
  }

  /**
   * Passes a request to this node as a transport would. Fails after the timeout if the node
   * crashes.
   */
  public CompletableFuture<Response> call(
      Request request, Duration timeout, UnaryOperator<RequestContext> context) {
    CompletableFuture<Response> result = new CompletableFuture<>();
    var _ =
        world
            .time()
            .schedule(
                () ->
                    result.completeExceptionally(
                        new KvException(
                            ErrorCode.DEADLINE_EXCEEDED,
                            Outcome.IN_DOUBT,
                            name + " did not respond")),
                timeout);
    if (running != null) {
      running.server.handle(
          context.apply(RequestContext.until(world.time().nanos() + timeout.toNanos())),
          request,
          new FutureResponder(result));
    }
    return result;
  }

  /** Closes all client connections. */
  public void disconnect() {
    if (running != null) {
      running.server.disconnect();
    }
  }

  /** Stops the node by a power loss, which may lose unsynced writes. */
  public void losePower() {
    end();
    disk = disk.afterPowerLoss(random.nextLong());
  }

  /** Stops the node as {@code kill -9} does, which loses no writes. */
  public void kill() {
    end();
    disk = disk.afterKill();
  }

  /** Flips a random bit on the node's disk. */
  public void rot() {
    Path file = disk.rot(random.nextLong());
    corrupted |= file != null && !file.startsWith(groups());
    world.trace().say("a bit of " + name + " flips in " + file);
  }

  /** Flips a random bit in the files of the node's replicas. */
  public void rotReplicas() {
    world.trace().say("a bit of " + name + " flips in " + disk.rot(random.nextLong(), groups()));
  }

  private Path groups() {
    return Path.of("/" + name, "groups").toAbsolutePath();
  }

  public EngineFaults engines() {
    return engines;
  }

  /**
   * Changes the first byte of every copy of {@code text} in the files of the replicas, and returns
   * how many there were.
   */
  public int changeStored(String text) {
    try {
      return change(groups(), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int change(Path groups, String text) throws IOException {
    int changed = 0;
    for (Path group : disk.list(groups)) {
      for (Path engine : disk.list(group)) {
        boolean isEngine = String.valueOf(engine.getFileName()).startsWith("engine-");
        for (Path file : isEngine ? disk.list(engine) : List.<Path>of()) {
          String content = new String(disk.readAll(file), StandardCharsets.ISO_8859_1);
          for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
            try (StorageFile opened = disk.open(file, OpenMode.WRITE)) {
              opened.write(ByteBuffer.wrap(new byte[] {'?'}), at);
            }
            changed++;
          }
        }
      }
    }
    return changed;
  }

  /** Deletes a file from this node's disk. */
  public void deleteFile(Path file) {
    try {
      disk.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces a corrupted disk with an empty one, as an operator would. */
  public void replaceCorruptedDisk() {
    if (corrupted) {
      replaceDisk();
    }
  }

  private void end() {
    Running last = running();
    running = null;
    slowSyncNanos = 0;
    engines.processEnded();
    last.process.end();
    last.peers.close();
    last.server.close();
  }

  /** Ends the process when the simulation is over. */
  void abortThreads() {
    if (running != null) {
      running.process.end();
    }
  }

  void pause() {
    running().process.pause();
  }

  void resume() {
    running().process.resume();
  }

  private Duration maxClockSkew() {
    return Objects.requireNonNullElse(limits.clockSkew(), ClusterOptions.DEFAULT_MAX_CLOCK_SKEW);
  }

  /** Returns a skew within the node's limit, most often zero or close to an extreme. */
  public long randomSkewMillis() {
    long max = maxClockSkew().toMillis();
    return random.nextInt(4) == 0
        ? random.nextLong(-max, max + 1)
        : random.nextInt(-1, 2) * (max - random.nextInt(20));
  }

  public long skewMillis() {
    return running().process.skewMillis();
  }

  /** Sets how far the wall clock is ahead of true time until a restart, apart from its error. */
  public void setSkew(long millis) {
    running().process.setSkew(millis);
  }

  /** Offsets the wall clock by {@code error} until the next call or restart. */
  public void setClock(Duration error) {
    if (running != null) {
      world.trace().say("the clock of " + name + " is off by " + error);
      running.process.setClock(error);
    }
  }

  /** Offsets the wall clock by {@code error} at every later start. */
  public void setClockAtStart(Duration error) {
    clockErrorAtStart = error;
  }

  /** Sets the budget for index memory at every later start. */
  public void setMemoryAtStart(long bytes) {
    memoryBytes = bytes;
  }

  /** Undoes {@link #resizeDisk}, and from the next start {@link #setMemoryAtStart}. */
  public void removeLimits() {
    diskBytes = Long.MAX_VALUE;
    memoryBytes = DEFAULT_MEMORY_BYTES;
  }

  /** Makes the disk so large that this much is free. Unlike {@link #fillDisk}, deleting helps. */
  public void resizeDisk(long freeBytes) {
    diskBytes = disk.usedBytes() + freeBytes;
  }

  /** Reports the free space of a disk of {@link #diskBytes}. */
  private final class SizedDisk extends ForwardingFiles {
    private final CrashableFiles stored;

    SizedDisk(CrashableFiles stored) {
      super(stored);
      this.stored = stored;
    }

    @Override
    public long usableBytes(Path path) {
      return diskBytes == Long.MAX_VALUE ? diskBytes : Math.max(0, diskBytes - stored.usedBytes());
    }
  }

  /** Adds this delay to every sync of the log. */
  public void slowSyncs(long nanos) {
    slowSyncNanos = nanos;
  }

  public void failSyncs() {
    running().files.fail(FileOperation.SYNC);
    running().injected.add(ErrorCode.IO_ERROR);
  }

  /** Makes the disk full after this many more bytes. */
  public void fillDisk(long leftBytes) {
    running().files.limitSpace(leftBytes);
    // A node stops if it cannot even store a vote. Its log reports later writes as IO_ERROR.
    running().injected.addAll(List.of(ErrorCode.NO_SPACE, ErrorCode.IO_ERROR));
  }

  /**
   * Runs a step while another program has filled the disk. Unlike {@link #fillDisk}, the node can
   * reuse the space that it frees, such as its reserves, and has no excuse to stop.
   */
  public void whileDiskIsFull(Runnable step) {
    FaultyFiles files = running().files;
    long capacity = disk.usedBytes();
    files.limitSpace(0);
    files.probe((operation, file) -> files.limitSpace(Math.max(0, capacity - disk.usedBytes())));
    step.run();
    files.heal();
  }

  /** Returns the node's view of the cluster, or null if the node is not running. */
  public @Nullable Cluster cluster() {
    return running == null ? null : running.cluster;
  }
}
