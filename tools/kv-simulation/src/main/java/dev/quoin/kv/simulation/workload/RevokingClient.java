package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedLogins;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Removes users whom every node knows. Once a user is removed, a node that has reached a majority
 * for a second must refuse it. A node counts as reaching one while it promptly answers every
 * linearizable read of the accounts.
 */
public final class RevokingClient extends ClientLoop {
  private static final long LIMIT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(40);
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(100);
  private static final int USERS = 24;

  /** The users who are kept for the rounds after the faults. */
  private static final int FINAL_USERS = 3;

  private final Keyspace accounts = kv.keyspace(Identity.ACCOUNTS);
  private final Deque<String> users = new ArrayDeque<>();
  private final List<String> removed = new ArrayList<>();
  private int openProbes;

  public RevokingClient(ClusterDriver cluster, Mix mix) {
    super("revoker", cluster, mix);
    // During the faults, a delayed copy of a put could create its user again.
    Batch.Builder all = Batch.builder();
    for (int i = 0; i < USERS; i++) {
      String user = "leaver-" + i;
      users.add(user);
      all.put(SimulatedLogins.key(user), SimulatedLogins.account(user));
    }
    cluster.client().keyspace(Identity.ACCOUNTS).batch(all.build());
    SimulatedLogins.awaitUser(cluster, users.getLast());
  }

  @Override
  void round(String id) {
    cluster.run(Duration.ofMillis(random.nextInt(hasEnded() ? 200 : 1_000)));
    if (users.size() <= (hasEnded() ? 0 : FINAL_USERS)) {
      return;
    }
    String user = users.element();
    accounts.delete(SimulatedLogins.key(user));
    removed.add(users.remove());
    cluster.world().trace().say("user " + user + " is removed");
    for (String node : cluster.nodes()) {
      openProbes++;
      cluster.after(0, new Probe(cluster.node(node), user)::next);
    }
  }

  /** Follows one node until it refuses one user. */
  private final class Probe {
    private final SimulatedNode node;
    private final String user;
    private long reachesSinceNanos = cluster.world().time().nanos();

    Probe(SimulatedNode node, String user) {
      this.node = node;
      this.user = user;
    }

    void next() {
      long began = cluster.world().time().nanos();
      Request read = new Request.Scan(Identity.ACCOUNTS, Scan.all().limit(1), 1);
      var _ =
          SimulatedLogins.refusal(node, user)
              .thenAcceptBoth(
                  node.call(read, PROBE_TIMEOUT, UnaryOperator.identity())
                      .handle((page, failure) -> failure == null),
                  (refusal, reaches) -> judge(began, refusal.orElse(null), reaches));
    }

    private void judge(long beganNanos, @Nullable ErrorCode refusal, boolean reaches) {
      if (refusal == ErrorCode.UNAUTHENTICATED) {
        openProbes--;
        return;
      }
      if (!reaches) {
        reachesSinceNanos = cluster.world().time().nanos();
      } else if (refusal == null && beganNanos - reachesSinceNanos > LIMIT_NANOS) {
        cluster
            .world()
            .invariants()
            .broken(
                "%s accepts the removed user %s after a second with a majority"
                    .formatted(node.name, user),
                null);
      }
      cluster.after(PROBE_INTERVAL.toMillis(), this::next);
    }
  }

  @Override
  void check() {
    cluster.until("every node to refuse the removed users", () -> openProbes == 0);
    // The nodes have restarted since they first refused most of them.
    for (String node : cluster.nodes()) {
      for (String user : removed) {
        expect(
            "the login of %s on %s".formatted(user, node),
            cluster.await(SimulatedLogins.refusal(cluster.node(node), user)),
            Optional.of(ErrorCode.UNAUTHENTICATED));
      }
    }
  }

  @Override
  List<String> keyspaces() {
    return List.of(Identity.ACCOUNTS);
  }
}
