package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.hosting.CatalogReplica;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The catalog as this node uses it, wherever its replicas are: changes go to the one that leads it,
 * and what is decided is fetched from whoever knows more. Thread-safe.
 */
public final class CatalogAccess {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final String NO_LEADER = "nobody is known to lead the catalog";

  private final PeerCalls calls;
  private final Platform platform;
  private final CatalogView view;
  private final RetryQueue attempts;
  private final QuorumView majorities;
  private final GroupLeaders leads;
  private final Supplier<@Nullable CatalogReplica> replica;

  /**
   * Makes the access, and serves other nodes from now on.
   *
   * @param replica this node's replica, if it has one
   */
  public CatalogAccess(
      PeerCalls calls,
      Platform platform,
      CatalogView view,
      RetryQueue attempts,
      QuorumView majorities,
      GroupLeaders leads,
      Supplier<@Nullable CatalogReplica> replica) {
    this.calls = calls;
    this.platform = platform;
    this.view = view;
    this.attempts = attempts;
    this.majorities = majorities;
    this.leads = leads;
    this.replica = replica;
    calls.serve(
        Kind.CATALOG_READ,
        (from, request) -> CompletableFuture.completedFuture(view.state().encode()));
    calls.serve(
        Kind.CATALOG_CHANGE, (from, request) -> here(request).thenApply(CatalogResult::encode));
  }

  private CompletableFuture<CatalogResult> here(Bytes command) {
    CatalogReplica own = replica.get();
    return own == null || !own.member().leads()
        ? Failure.unavailable("this node does not lead the catalog")
        : own.propose(command);
  }

  /**
   * Has a change decided, as {@link Cluster#change}. One whose leader went before it answered is in
   * doubt; a keyspace is then made again, and taken for this one if it is just as it was to be.
   */
  public CompletableFuture<CatalogResult.Accepted> change(
      CatalogCommand command, long deadlineNanos) {
    Bytes encoded = command.encode();
    Supplier<CompletableFuture<CatalogResult>> attempt =
        command instanceof CatalogCommand.CreateKeyspace create
            ? creation(create, encoded, deadlineNanos)
            : () -> attempt(encoded, deadlineNanos);
    return attempts
        .run(
            new RetryQueue.Task<>(
                attempt,
                command instanceof CatalogCommand.CreateKeyspace,
                () -> majorities.missing(CatalogState.CATALOG_GROUP)),
            deadlineNanos)
        .thenCompose(result -> known(result, deadlineNanos));
  }

  /** Returns attempts of which a later one finds out whether an earlier one has made it. */
  private Supplier<CompletableFuture<CatalogResult>> creation(
      CatalogCommand.CreateKeyspace create, Bytes encoded, long deadlineNanos) {
    int lastBefore = view.state().lastKeyspace();
    AtomicBoolean inDoubt = new AtomicBoolean();
    return () ->
        attempt(encoded, attempts.timeout(deadlineNanos))
            .whenComplete(
                (result, failure) -> {
                  if (failure != null && Failure.of(failure).outcome() != Outcome.NOT_APPLIED) {
                    inDoubt.set(true);
                  }
                })
            .thenCompose(
                result ->
                    inDoubt.get() && result instanceof CatalogResult.Refused
                        ? newest(deadlineNanos)
                            .thenApply(state -> madeBefore(create, lastBefore, state, result))
                        : CompletableFuture.completedFuture(result));
  }

  private static CatalogResult madeBefore(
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

  /** Returns the state that whoever leads the catalog knows. */
  private CompletableFuture<CatalogState> newest(long deadlineNanos) {
    CatalogReplica own = replica.get();
    if (own != null && own.member().leads()) {
      return CompletableFuture.completedFuture(view.state());
    }
    String leader = leads.of(CatalogState.CATALOG_GROUP);
    return leader == null
        ? Failure.unavailable(NO_LEADER)
        : read(leader, attempts.timeout(deadlineNanos));
  }

  private CompletableFuture<CatalogResult> attempt(Bytes command, long deadlineNanos) {
    CatalogReplica own = replica.get();
    if (own != null && own.member().leads()) {
      return own.propose(command);
    }
    String leader = leads.of(CatalogState.CATALOG_GROUP);
    return leader == null
        ? Failure.unavailable(NO_LEADER)
        : calls
            .call(leader, Kind.CATALOG_CHANGE, command, deadlineNanos)
            .thenApply(CatalogResult::decode);
  }

  /** Waits until this node knows what was decided; it holds even if that takes too long. */
  private CompletableFuture<CatalogResult.Accepted> known(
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

  /** Completes when a node knows an epoch, or does not answer, or the time is up. Never fails. */
  public CompletableFuture<Void> awaitKnown(String node, long epoch, long deadlineNanos) {
    return read(node, deadlineNanos)
        .handle((state, failure) -> state != null && state.epoch() < epoch)
        .thenCompose(
            isBehind -> {
              if (!isBehind || deadlineNanos - platform.clock().nanos() <= PAUSE.toNanos()) {
                return CompletableFuture.completedFuture(null);
              }
              CompletableFuture<Void> paused = new CompletableFuture<>();
              var unused = platform.scheduler().schedule(() -> paused.complete(null), PAUSE);
              return paused.thenCompose(over -> awaitKnown(node, epoch, deadlineNanos));
            });
  }

  /** Learns what a node knows. */
  public void fetch(String node) {
    var unused = read(node, platform.clock().nanos() + TIMEOUT.toNanos());
  }

  private CompletableFuture<CatalogState> read(String node, long deadlineNanos) {
    return calls
        .call(node, Kind.CATALOG_READ, Bytes.EMPTY, deadlineNanos)
        .thenApply(
            answer -> {
              CatalogState state = CatalogState.decode(answer);
              view.learn(state);
              return state;
            });
  }
}
