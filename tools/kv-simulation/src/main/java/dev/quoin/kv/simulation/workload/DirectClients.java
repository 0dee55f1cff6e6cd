package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Calls through every node, as Redis and HTTP clients do: without a shard map, a session or a
 * retry. Once a member has accepted a login, a call through it must succeed, unless it stops first.
 */
public final class DirectClients {
  private static final int FIRST_ENTRIES = 60;
  private static final int MAX_PAUSE_MILLIS = 120;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClusterDriver cluster;
  private final SplittableRandom random;

  /** The keys whose writes were acknowledged. Each is written once, with itself as its value. */
  private final List<Bytes> written = new ArrayList<>();

  private final Set<Cluster> loggedIn = new HashSet<>();

  private int calls;
  private int inFlight;
  private boolean hasEnded;

  public DirectClients(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
  }

  public void begin() {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < FIRST_ENTRIES; i++) {
      Bytes key = utf8("first-" + i);
      keyspace.put(key, key);
      written.add(key);
    }
    cluster.nodes().forEach(name -> next(cluster.node(name)));
  }

  private void next(SimulatedNode node) {
    if (hasEnded) {
      return;
    }
    cluster.after(random.nextInt(1, MAX_PAUSE_MILLIS), () -> next(node));
    if (!isMember(node)) {
      return;
    }
    Cluster process = Objects.requireNonNull(node.cluster());
    if (!loggedIn.contains(process)) {
      // With users, a node on an empty disk accepts no login until it has read the accounts.
      var _ =
          node.call(new Request.ListReplicas(), TIMEOUT, UnaryOperator.identity())
              .thenRun(() -> loggedIn.add(process));
    } else if (random.nextBoolean()) {
      Bytes key = utf8("key-" + calls);
      call(
          node,
          new Request.Put(Kv.DEFAULT_KEYSPACE, key, key, PutOptions.ALWAYS),
          response -> written.add(key));
    } else {
      Bytes key = written.get(written.size() - 1 - random.nextInt(FIRST_ENTRIES));
      call(
          node,
          new Request.Get(Kv.DEFAULT_KEYSPACE, key, ReadOptions.DEFAULT),
          response -> {
            if (!(response instanceof Response.Found found && found.entry() != null)) {
              cluster.world().defect(new AssertionError(node.name + " does not find " + key));
            }
          });
    }
  }

  /** Returns whether a node runs and has joined its cluster. It may still be copying. */
  private static boolean isMember(SimulatedNode node) {
    Cluster own = node.cluster();
    CatalogState.Node known = own == null ? null : own.catalog().nodes().get(node.name);
    return own != null && known != null && known.isMember() && !own.fullness().isEmpty();
  }

  private void call(SimulatedNode node, Request request, Consumer<Response> succeeded) {
    Cluster process = node.cluster();
    calls++;
    inFlight++;
    var _ =
        node.call(request, TIMEOUT, UnaryOperator.identity())
            .whenComplete((response, failure) -> {
              inFlight--;
              if (failure == null) {
                succeeded.accept(response);
              } else if (process != null && process.equals(node.cluster())) {
                String message = "%s through %s failed: %s".formatted(request, node.name, failure);
                cluster.world().invariants().broken(message, failure);
              }
            });
  }

  /** Waits for the calls in flight, and returns the number of all calls. */
  public int end() {
    hasEnded = true;
    cluster.until("the calls to end", () -> inFlight == 0);
    return calls;
  }

  /** Throws an {@link AssertionError} if an acknowledged write is missing. */
  public void check(Map<Bytes, Bytes> contents) {
    for (Bytes key : written) {
      if (!key.equals(contents.get(key))) {
        throw new AssertionError("the acknowledged write of " + key + " is lost");
      }
    }
  }
}
