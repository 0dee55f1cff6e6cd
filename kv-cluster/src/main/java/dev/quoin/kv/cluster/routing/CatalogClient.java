package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.CatalogReplica;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's client of the catalog. Sends changes to the catalog's leader, and fetches committed
 * states from nodes that have a newer one. Thread-safe.
 */
public final class CatalogClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final String NO_LEADER =
      "the catalog has no leader; check that a majority of the nodes is running";

  private final PeerCalls calls;
  private final Platform platform;
  private final CatalogView view;
  private final RetryQueue retries;
  private final QuorumView quorums;
  private final GroupLeaders leads;
  private final Supplier<@Nullable CatalogReplica> replica;
  private final CatalogBarrier barrier;

  /** Starts serving other nodes. {@code replica} supplies the local catalog replica, or null. */
  public CatalogClient(
      PeerCalls calls,
      Platform platform,
      CatalogView view,
      RetryQueue retries,
      QuorumView quorums,
      GroupLeaders leads,
      Supplier<@Nullable CatalogReplica> replica) {
    this.calls = calls;
    this.platform = platform;
    this.view = view;
    this.retries = retries;
    this.quorums = quorums;
    this.leads = leads;
    this.replica = replica;
    this.barrier = new CatalogBarrier(this, view, platform);
    calls.serve(
        Kind.CATALOG_READ,
        (from, request) -> CompletableFuture.completedFuture(view.state().encode()));
    calls.serve(
        Kind.CATALOG_CHANGE,
        (from, request) -> proposeLocally(request).thenApply(CatalogResult::encode));
  }

  private CompletableFuture<CatalogResult> proposeLocally(Bytes command) {
    CatalogReplica local = replica.get();
    return local == null || !local.member().leads()
        ? Failure.unavailable("this node is not the leader of the catalog")
        : local.propose(command);
  }

  /**
   * Commits a change, as {@link Cluster#change} does. If the leader fails before it responds, the
   * change is in doubt. Only the creation of a keyspace is retried in that case, and it succeeds if
   * it finds a new keyspace that matches the command exactly.
   */
  public CompletableFuture<CatalogResult.Accepted> change(
      CatalogCommand command, long deadlineNanos) {
    Bytes encoded = command.encode();
    RetryQueue.Sender<CatalogResult> attempt =
        command instanceof CatalogCommand.CreateKeyspace create
            ? creationAttempt(create, encoded, deadlineNanos)
            : (waitedNanos, earlier) -> attempt(encoded, deadlineNanos);
    return retries
        .run(
            new RetryQueue.Task<>(
                attempt,
                command instanceof CatalogCommand.CreateKeyspace,
                () -> quorums.noQuorumError(CatalogState.CATALOG_GROUP)),
            deadlineNanos)
        .thenCompose(result -> awaitLearned(result, deadlineNanos));
  }

  /** Brings the local view up to date, as {@link Cluster#catchUp} does. */
  public CompletableFuture<Void> catchUp(long deadlineNanos) {
    return barrier.pass(deadlineNanos);
  }

  /** Returns a retryable attempt that detects whether an earlier attempt created the keyspace. */
  private RetryQueue.Sender<CatalogResult> creationAttempt(
      CatalogCommand.CreateKeyspace create, Bytes encoded, long deadlineNanos) {
    int lastBefore = view.state().lastKeyspace();
    return (waitedNanos, earlier) ->
        attempt(encoded, retries.attemptDeadline(waitedNanos, deadlineNanos))
            .thenCompose(result ->
                earlier != Outcome.NOT_APPLIED && result instanceof CatalogResult.Refused
                    ? leaderState(deadlineNanos)
                        .thenApply(state -> earlierCreation(create, lastBefore, state, result))
                    : CompletableFuture.completedFuture(result));
  }

  private static CatalogResult earlierCreation(
      CatalogCommand.CreateKeyspace create,
      int lastBefore,
      CatalogState state,
      CatalogResult refusal) {
    ShardMap.KeyspaceRoute found = state.keyspaces().get(create.name());
    return found != null
            && found.number() > lastBefore
            && found.equals(create.route(found.number()))
        ? new CatalogResult.Accepted(state.epoch(), found.number())
        : refusal;
  }

  /** Returns the state of the catalog's leader. */
  private CompletableFuture<CatalogState> leaderState(long deadlineNanos) {
    CatalogReplica local = replica.get();
    if (local != null && local.member().leads()) {
      return CompletableFuture.completedFuture(view.state());
    }
    String leader = leads.of(CatalogState.CATALOG_GROUP);
    return leader == null
        ? Failure.unavailable(NO_LEADER)
        : read(leader, retries.attemptDeadline(deadlineNanos));
  }

  private CompletableFuture<CatalogResult> attempt(Bytes command, long deadlineNanos) {
    CatalogReplica local = replica.get();
    if (local != null && local.member().leads()) {
      return local.propose(command);
    }
    String leader = leads.of(CatalogState.CATALOG_GROUP);
    return leader == null
        ? Failure.unavailable(NO_LEADER)
        : calls
            .call(leader, Kind.CATALOG_CHANGE, command, deadlineNanos)
            .thenApply(CatalogResult::decode);
  }

  /**
   * Waits until this node has learned an accepted change. Succeeds at the deadline too, because the
   * change is already committed.
   */
  private CompletableFuture<CatalogResult.Accepted> awaitLearned(
      CatalogResult result, long deadlineNanos) {
    if (result instanceof CatalogResult.Refused refused) {
      return CompletableFuture.failedFuture(refused.toException());
    }
    CatalogResult.Accepted accepted = (CatalogResult.Accepted) result;
    CompletableFuture<Void> reached = view.reached(accepted.epoch());
    if (!reached.isDone()) {
      String leader = leads.of(CatalogState.CATALOG_GROUP);
      if (leader != null) {
        fetch(leader);
      }
      Duration left = Duration.ofNanos(deadlineNanos - platform.clock().nanos());
      platform.scheduler().schedule(() -> reached.complete(null), left);
    }
    return reached.thenApply(done -> accepted);
  }

  /**
   * Polls a node until it has reached a catalog epoch, fails to respond, or the deadline passes.
   * The future never fails.
   */
  public CompletableFuture<Void> awaitKnown(String node, long epoch, long deadlineNanos) {
    return read(node, deadlineNanos)
        .handle((state, failure) -> state != null && state.epoch() < epoch)
        .thenCompose(isBehind -> {
          if (!isBehind || deadlineNanos - platform.clock().nanos() <= POLL_INTERVAL.toNanos()) {
            return CompletableFuture.completedFuture(null);
          }
          CompletableFuture<Void> paused = new CompletableFuture<>();
          var _ = platform.scheduler().schedule(() -> paused.complete(null), POLL_INTERVAL);
          return paused.thenCompose(over -> awaitKnown(node, epoch, deadlineNanos));
        });
  }

  /** Updates the local view, in the background, with another node's catalog state. */
  public void fetch(String node) {
    var _ = read(node, platform.clock().nanos() + TIMEOUT.toNanos());
  }

  private CompletableFuture<CatalogState> read(String node, long deadlineNanos) {
    return calls
        .call(node, Kind.CATALOG_READ, Bytes.EMPTY, deadlineNanos)
        .thenApply(answer -> {
          CatalogState state = CatalogState.decode(answer);
          view.learn(state);
          return state;
        });
  }
}
