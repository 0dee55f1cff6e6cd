package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster that runs inside an application: a node, and a client for the whole
 * cluster. Thread-safe.
 *
 * <pre>{@code
 * try (KvMember member =
 *     KvMember.builder()
 *         .name("a")
 *         .directory(Path.of("data"))
 *         .members("a=app-1:7400", "b=app-2:7400", "c=app-3:7400")
 *         .setting("security.enabled", "false") // on a private network, without logins
 *         .start()) {
 *   member.awaitCluster(Duration.ofMinutes(1));
 *   member.kv().keyspace("users").put(utf8("user:1"), utf8("Alice"));
 * }
 * }</pre>
 *
 * <p>A member that other machines can reach starts only if {@code security.enabled} is set. With
 * {@code true}, it also needs {@link KvMemberBuilder#tls}, or the setting {@code
 * cluster.peer.trusted-network}.
 *
 * <p>The cluster forms once all members have started. From then on it needs a majority of them. A
 * member restarts its node after an error that is not the disk's; see {@link MemberState}.
 */
public final class KvMember implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final NodeSupervisor nodes;
  private final KvClient client;
  private final Platform platform;
  private final BooleanSupplier isClosed;
  private final ClientProbe probe;

  /** The last node with which this member was ready. */
  private volatile @Nullable Node wasReady;

  KvMember(NodeSupervisor nodes, KvClient client, BooleanSupplier isClosed, ClientProbe probe) {
    this.probe = probe;
    this.nodes = nodes;
    this.client = client;
    this.platform = nodes.node().platform();
    this.isClosed = isClosed;
  }

  /** Starts the checks of the node and the client, and reports their results. */
  void watch(MemberEvents events) {
    events.update(node(), state());
    nodes.start(() -> {
      probe.checkIfDue(() -> isServing(node()));
      events.update(node(), state());
    });
  }

  private static boolean isServing(Node node) {
    return Objects.requireNonNull(node.cluster()).catalog().isBootstrapped() && node.isReady();
  }

  /** Returns a new builder. */
  public static KvMemberBuilder builder() {
    return new KvMemberBuilder();
  }

  /** Returns the store. It sends each call to the right member. Closing it closes this member. */
  public KvClient kv() {
    return client;
  }

  /**
   * Returns this member's current node, for its endpoints and its state. The member closes it, and
   * replaces it on a restart.
   */
  public Node node() {
    return nodes.node();
  }

  /** Returns this member's state. Does not block. */
  public MemberState state() {
    Node node = node();
    if (isClosed.getAsBoolean()) {
      return MemberState.CLOSED;
    } else if (nodes.failure() != null) {
      return MemberState.FAILED;
    } else if (nodes.restartingAfter() != null) {
      return MemberState.RESTARTING;
    } else if (isServing(node) && probe.problem().isEmpty()) {
      wasReady = node;
      return MemberState.READY;
    }
    return node.equals(wasReady) ? MemberState.UNAVAILABLE : MemberState.STARTING;
  }

  /**
   * Returns the answer for a readiness probe. A starting member is ready once it has caught up and
   * votes in all its groups, also after it has lost its directory, so that the next one may stop.
   * It is not ready while it is cut off from the majority, or while its client cannot connect or
   * log in, which is checked every five seconds. Does not block.
   *
   * <p>Until the cluster has formed, a member reports ready after ten seconds although it cannot
   * serve calls, because an orchestrator may start the next member only then.
   */
  public boolean isReady() {
    Node node = node();
    boolean isFormed = Objects.requireNonNull(node.cluster()).catalog().isBootstrapped();
    return node.isReady() && (!isFormed || probe.problem().isEmpty());
  }

  /**
   * Returns why this member cannot serve calls, or nothing if the cluster has formed and the member
   * is ready. The reason includes any conflict of names, directories or lists, and a client that
   * cannot connect or log in. Does not block.
   */
  public Optional<String> problem() {
    Node node = node();
    Cluster cluster = Objects.requireNonNull(node.cluster());
    KvException failure = nodes.failure();
    KvException restart = nodes.restartingAfter();
    if (failure != null) {
      return Optional.of("it has stopped: " + failure.getMessage());
    } else if (isClosed.getAsBoolean()) {
      return Optional.of("it is closed");
    } else if (restart != null) {
      return Optional.of("it is restarting: " + restart.getMessage());
    }
    CatalogState catalog = cluster.catalog();
    if (catalog.isBootstrapped() && node.isReady()) {
      return probe.problem();
    }
    StringJoiner reasons = new StringJoiner("; ");
    reasons.add(whyNotServing(node, catalog));
    cluster.warnings().values().forEach(reasons::add);
    return Optional.of(reasons.toString());
  }

  private static String whyNotServing(Node node, CatalogState catalog) {
    if (!catalog.isBootstrapped()) {
      return "it has not found its cluster, which forms only when all members run, and waits for "
          + Objects.requireNonNull(node.cluster()).awaited();
    }
    CatalogState.Node self = catalog.nodes().get(node.name());
    if (self != null && self.state() == CatalogState.NodeState.JOINING) {
      return "it is not admitted to its cluster yet, and waits for `kv node add %s`"
          .formatted(node.name());
    } else if (self != null && self.state() == CatalogState.NodeState.REMOVED) {
      return "it has been removed from its cluster";
    }
    List<String> obstacles =
        Objects.requireNonNull(node.cluster()).redundancy().startObstacles(node.name());
    return "it is catching up, or cannot reach a majority"
        + (obstacles.isEmpty() ? "" : " (" + String.join("; ", obstacles) + ")");
  }

  /**
   * Blocks until the cluster has formed and this member is ready.
   *
   * @throws KvException with the {@link #problem} in its message: {@code DEADLINE_EXCEEDED} after
   *     {@code timeout}, which leaves the member running; {@code CLOSED}; or the code of the
   *     failure that has stopped the node for good. {@code CANCELLED} if the thread is interrupted
   */
  public void awaitCluster(Duration timeout) {
    Arguments.checkTimeout(timeout);
    long startNanos = platform.clock().nanos();
    while (true) {
      // Read first, so that the problem is never older than the code.
      KvException failure = nodes.failure();
      boolean wasClosed = isClosed.getAsBoolean();
      String problem = problem().orElse(null);
      if (problem == null) {
        return;
      }
      String message = "member %s is not ready: %s".formatted(node().name(), problem);
      if (failure != null) {
        throw KvException.notApplied(failure.code(), message, failure);
      } else if (wasClosed) {
        throw KvException.notApplied(ErrorCode.CLOSED, message);
      } else if (platform.clock().nanos() - startNanos >= Arguments.nanos(timeout)) {
        throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, message);
      }
      pause();
    }
  }

  private void pause() {
    CountDownLatch elapsed = new CountDownLatch(1);
    platform.scheduler().schedule(elapsed::countDown, POLL_INTERVAL);
    try {
      elapsed.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED, "interrupted while waiting for the cluster", e);
    }
  }

  /**
   * Closes the client, which waits for its in-flight calls, and then stops the node, which hands
   * its leadership to the other members. Close leases first, or their locks stay held until they
   * expire. Idempotent.
   */
  @Override
  public void close() {
    client.close();
  }
}
