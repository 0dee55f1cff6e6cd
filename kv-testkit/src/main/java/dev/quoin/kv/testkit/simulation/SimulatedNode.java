package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.node.ClusterNode;
import dev.quoin.kv.consensus.replica.ReplicaOptions;
import dev.quoin.kv.server.cluster.ClusterRequests;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.server.dispatch.Dispatcher;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One node, in one life after the other, and its disk. */
final class SimulatedNode {
  private static final int KEYSPACE_LIMIT = 100;
  private static final int VALUE_LIMIT_BYTES = 1 << 20;

  private static final int MAX_REQUESTS = 10_000;
  private static final long MAX_REQUEST_BYTES = 64 << 20;

  /** How long a sync takes that nothing is wrong with, at most. */
  private static final int SYNC_NANOS = 1_500_000;

  /** What there is of a node while it runs. */
  private record Running(
      Life life, FaultyFiles files, PeerTransport peers, Cluster cluster, RequestHandler handler) {}

  final String name;
  final Endpoint peer;
  final Endpoint endpoint;
  private final SimulationOptions options;
  private final LogLimits logLimits;
  private Duration clockErrorAtStart = Duration.ZERO;
  private final World world;
  private final Map<String, Endpoint> founders;
  private final SplittableRandom random;
  private CrashableFiles disk = new CrashableFiles();
  private @Nullable Running running;
  private @Nullable Listener listener;
  private long slowSyncNanos;

  /** Whether a bit of the disk has turned over, which nobody may have noticed yet. */
  private boolean rotten;

  SimulatedNode(
      String name,
      Endpoint peer,
      Endpoint endpoint,
      SimulationOptions options,
      LogLimits logLimits,
      World world,
      Map<String, Endpoint> founders) {
    this.name = name;
    this.peer = peer;
    this.endpoint = endpoint;
    this.options = options;
    this.logLimits = logLimits;
    this.world = world;
    this.founders = founders;
    this.random = world.random().split();
  }

  /** Starts it on the disk it has, or on an empty one if that is damaged. */
  void start() {
    world.trace().say(name + " starts");
    try {
      startOnDisk();
    } catch (KvException e) {
      if (!rotten) {
        throw e;
      }
      world.trace().say(name + " does not start: " + e.getMessage());
      replaceDisk();
      startOnDisk();
    }
  }

  private void replaceDisk() {
    world.trace().say(name + " gets an empty disk");
    disk = new CrashableFiles();
    rotten = false;
  }

  private void startOnDisk() {
    Life life = new Life(world.time(), random.split(), world::defect);
    life.setClock(clockErrorAtStart);
    FaultyFiles files = new FaultyFiles(disk);
    SplittableRandom own = random.split();
    Platform platform = new Platform(life, life, own::nextLong, files);
    PeerTransport peers = new SimulatedPeers(name, world, life);
    ClusterParts parts =
        ClusterParts.of(options.log(), options.engine(), peers)
            .platform(platform)
            .engine(options.settings(), StorageListener.NONE)
            .listener(listener())
            .loops((loopName, maker) -> new ScheduledLoop(life, this::syncNanos, maker));
    Cluster cluster = ClusterNode.start(clusterOptions(), parts);
    cluster.serves(Map.of(LoopbackTransport.NAME, endpoint));
    ClusterRequests requests =
        new ClusterRequests(
            cluster,
            new ClusterRequests.NewKeyspaces(VALUE_LIMIT_BYTES, KEYSPACE_LIMIT),
            Map::of,
            life,
            life::execute);
    Dispatcher dispatcher = Dispatcher.start(requests, platform, dispatch(), DispatchListener.NONE);
    RequestHandler behind = options.door().apply(dispatcher);
    RequestHandler handler =
        (context, request, responder) ->
            life.run(() -> behind.handle(on(life, context), request, responder));
    running = new Running(life, files, peers, cluster, handler);
    listen();
    var unused =
        cluster.failure().thenAccept(why -> failed(life, String.valueOf(why.getMessage())));
  }

  private ClusterOptions clusterOptions() {
    return new ClusterOptions(
        name,
        Path.of("/" + name),
        founders,
        peer,
        peer,
        "simulation",
        new ClusterOptions.InitialLayout(options.shards(), VALUE_LIMIT_BYTES),
        options.heartbeat(),
        logLimits.bytes(),
        ReplicaOptions.defaults(),
        logLimits.groups(),
        ClusterOptions.DEFAULT_MAX_CLOCK_SKEW);
  }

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

  private ClusterListener listener() {
    return new ClusterListener() {
      @Override
      public void ledBy(long group, @Nullable String leader, int term) {
        world.invariants().ledBy(name, group, leader, term);
      }
    };
  }

  /** On the wire the deadline is the time that remains, as clocks do not agree. */
  private static RequestContext on(Life life, RequestContext context) {
    return context.withDeadline(life.nanosAt(context.deadlineNanos()));
  }

  private long syncNanos() {
    return slowSyncNanos + random.nextInt(SYNC_NANOS);
  }

  /** A process whose node has failed ends. */
  private void failed(Life life, String why) {
    if (!life.isOver()) {
      world.trace().say(name + " stops: " + why);
      kill();
    }
  }

  private void listen() {
    Running now = running();
    listener = world.network().server().listen(ListenOptions.at(endpoint), now.handler);
  }

  private Running running() {
    if (running == null) {
      throw new IllegalStateException("node " + name + " is not running (expected: running)");
    }
    return running;
  }

  boolean isRunning() {
    return running != null;
  }

  boolean isPaused() {
    return running != null && running.life.isPaused();
  }

  /** Returns a deadline on the clock of this node. */
  long deadline(Duration timeout) {
    return running().life.nanos() + timeout.toNanos();
  }

  /** Has the catalog changed over this node. */
  CompletableFuture<?> change(CatalogCommand command, Duration timeout) {
    Running now = running();
    long deadline = deadline(timeout);
    CompletableFuture<Object> changed = new CompletableFuture<>();
    now.life.run(
        () -> {
          var unused =
              now.cluster
                  .change(command, deadline)
                  .whenComplete(
                      (done, failure) -> {
                        if (failure == null) {
                          changed.complete(done);
                        } else {
                          changed.completeExceptionally(failure);
                        }
                      });
        });
    return changed;
  }

  /** Breaks the connections of all clients. */
  void disconnect() {
    if (listener != null) {
      listener.close();
      listen();
    }
  }

  /** Ends it as the loss of power does: what was not synced may be gone. */
  void losePower() {
    end();
    disk = disk.afterPowerLoss(random.nextLong());
  }

  /** Ends it as {@code kill -9} does: everything written is there for the next life. */
  void kill() {
    end();
    disk = disk.afterKill();
  }

  /** Has a bit of its disk turn over. */
  void rot() {
    rotten = true;
    world.trace().say("a bit of " + name + " turns over in " + disk.rot(random.nextLong()));
  }

  /** Does what people do once they know of damage: the node has an empty disk when it starts. */
  void replaceRottenDisk() {
    if (rotten) {
      replaceDisk();
    }
  }

  private void end() {
    Running last = running();
    running = null;
    slowSyncNanos = 0;
    last.life.end();
    last.peers.close();
    if (listener != null) {
      listener.close();
      listener = null;
    }
  }

  void pause() {
    running().life.pause();
  }

  void resume() {
    running().life.resume();
  }

  /** Sets the wall clock off by {@code error}, until the next call or restart. */
  void setClock(Duration error) {
    if (running != null) {
      world.trace().say("the clock of " + name + " is off by " + error);
      running.life.setClock(error);
    }
  }

  /** Sets the wall clock off by {@code error} at every later start. */
  void setClockAtStart(Duration error) {
    clockErrorAtStart = error;
  }

  /** Has every sync of the log take so much longer. */
  void slowSyncs(long nanos) {
    slowSyncNanos = nanos;
  }

  void failSyncs() {
    running().files.fail(FileOperation.SYNC);
  }

  /** Lets the disk take so many more bytes, and then no more. */
  void fillDisk(long leftBytes) {
    running().files.limitSpace(leftBytes);
  }

  /** Returns its part in the cluster, or null while it is not running. */
  @Nullable Cluster cluster() {
    return running == null ? null : running.cluster;
  }
}
