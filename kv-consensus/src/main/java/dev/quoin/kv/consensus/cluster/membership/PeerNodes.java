package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The other nodes as this one meets them: links to each, and what it last said of itself. All greet
 * each other several times a second, from the first moment on, whatever cluster they are of. A node
 * that does not answer is also greeted through a third node, which then serves as a detour.
 * Thread-safe.
 */
public final class PeerNodes implements AutoCloseable {
  /** Where greetings go, on every node: they come before there is a cluster. */
  public static final long CHANNEL = 0;

  /** Who has not answered for so long is not there. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** After this much silence on the direct link, a detour is looked for. */
  private static final Duration SUSPECT = Duration.ofMillis(600);

  /** After how long a stranger is forgotten. */
  private static final Duration LOST = Duration.ofSeconds(5);

  /** After how long a node is looked for in another place. */
  private static final Duration MOVED = Duration.ofSeconds(2);

  private static final Duration PERIOD = Duration.ofMillis(250);

  /** How often who has not answered is greeted. */
  private static final Duration FIRST_PERIOD = Duration.ofMillis(50);

  private static final System.Logger LOG = System.getLogger(PeerNodes.class.getName());

  /** What goes over the links, besides greetings. */
  public interface LinkUser {
    void connect(String node, PeerLink urgent, PeerLink bulk);

    void disconnect(String node);
  }

  /** Makes links. */
  public interface Linker {
    PeerLink link(Endpoint endpoint);
  }

  /** The last answer of a node that came through {@code via}. */
  private record Detour(String via, NodeHeartbeat greeting, long heardNanos) {}

  private static final class Neighbour {
    final String name;
    final Endpoint endpoint;
    final PeerLink urgent;
    final PeerLink bulk;
    volatile @Nullable NodeHeartbeat last;

    /** When it was heard last, or met. */
    volatile long heardNanos;

    long greetedNanos;

    volatile @Nullable Detour detour;
    int detoursTried;

    /** Who else has answered, as was said already. */
    volatile String mistaken = "";

    Neighbour(String name, Endpoint endpoint, Linker linker, long now) {
      this.name = name;
      this.endpoint = endpoint;
      this.urgent = linker.link(endpoint);
      this.bulk = linker.link(endpoint);
      this.heardNanos = now;
      this.greetedNanos = now - PERIOD.toNanos();
    }

    boolean isThere(long now) {
      return last != null && now - heardNanos < TIMEOUT.toNanos();
    }

    boolean isSuspect(long now) {
      return now - heardNanos >= SUSPECT.toNanos();
    }

    /** Returns the detour if it works and the direct link does not. */
    @Nullable Detour usableDetour(long now) {
      Detour known = detour;
      return known != null && isSuspect(now) && now - known.heardNanos() < TIMEOUT.toNanos()
          ? known
          : null;
    }

    void close() {
      urgent.close();
      bulk.close();
    }
  }

  private final String node;
  private final ClusterClock clock;
  private final Linker linker;
  private final Supplier<NodeHeartbeat> self;
  private final PeerCalls greetings;
  private final Map<String, Neighbour> neighbours = new ConcurrentHashMap<>();
  private final List<LinkUser> users = new CopyOnWriteArrayList<>();
  private final List<Consumer<NodeHeartbeat>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean hurry;

  /** Where nodes were looked for that were not where they should be, as was said already. */
  private final Set<String> sought = ConcurrentHashMap.newKeySet();

  /**
   * Makes a node without neighbours.
   *
   * @param self what this node says of itself now
   */
  public PeerNodes(
      String node,
      Platform platform,
      ClusterClock clock,
      Linker linker,
      Supplier<NodeHeartbeat> self) {
    this.node = node;
    this.clock = clock;
    this.linker = linker;
    this.self = self;
    this.greetings = new PeerCalls(node, CHANNEL, platform);
    greetings.serve(Kind.GREET, (from, request) -> answer(NodeHeartbeat.decode(request)));
  }

  /** Returns who hears what comes on {@link #CHANNEL}. */
  public PeerHandler handler() {
    return greetings;
  }

  /** Has links used from now on, those there are and those to come. */
  public synchronized void use(LinkUser user) {
    users.add(user);
    neighbours.values().forEach(one -> user.connect(one.name, one.urgent, one.bulk));
  }

  /** Has somebody told of every greeting, on threads that must not be held up. */
  public void onGreeting(Consumer<NodeHeartbeat> listener) {
    listeners.add(listener);
  }

  /** Knows from now on where a node is. */
  public synchronized void meet(String other, Endpoint endpoint) {
    Neighbour known = neighbours.get(other);
    if (other.equals(node) || (known != null && known.endpoint.equals(endpoint))) {
      return;
    }
    Neighbour met = new Neighbour(other, endpoint, linker, clock.nanos());
    neighbours.put(other, met);
    greetings.connect(other, met.urgent, met.bulk);
    users.forEach(user -> user.connect(other, met.urgent, met.bulk));
    if (known != null) {
      known.close();
    }
  }

  /**
   * Looks for nodes that were not heard for a while where else they may be: each is tried at one of
   * its places after the other.
   *
   * @param places where each node may be: as the catalog has it, and as the configuration does
   */
  void lookElsewhere(Map<String, List<Endpoint>> places) {
    long now = clock.nanos();
    places.forEach(
        (name, its) -> {
          Neighbour known = neighbours.get(name);
          if (known != null && now - known.heardNanos >= MOVED.toNanos()) {
            Endpoint next = its.get((its.indexOf(known.endpoint) + 1) % its.size());
            if (!next.equals(known.endpoint)) {
              if (sought.add(name + " at " + next)) {
                LOG.log(
                    System.Logger.Level.INFO,
                    "node {0} does not answer at {1}, and is looked for at {2} as well",
                    name,
                    known.endpoint,
                    next);
              }
              meet(name, next);
            }
          }
        });
  }

  /** Has nothing to do any more with those who were not there for a while, unless expected. */
  void forgetLost(Predicate<String> expected) {
    long now = clock.nanos();
    for (Neighbour one : neighbours.values()) {
      if (now - one.heardNanos >= LOST.toNanos() && !expected.test(one.name)) {
        forget(one.name);
      }
    }
  }

  private synchronized void forget(String other) {
    Neighbour known = neighbours.remove(other);
    if (known != null) {
      greetings.disconnect(other);
      users.forEach(user -> user.disconnect(other));
      known.close();
    }
  }

  /** Returns what others last said of themselves, by name, however long ago. */
  public Map<String, NodeHeartbeat> heard() {
    return greetings(one -> true);
  }

  /** Returns what those that are there say of themselves, by name. */
  public Map<String, NodeHeartbeat> present() {
    long now = clock.nanos();
    return greetings(one -> one.isThere(now));
  }

  /** As {@link #present}, but for those whose links have broken. */
  public Map<String, NodeHeartbeat> reachable() {
    long now = clock.nanos();
    return greetings(one -> one.isThere(now) && one.urgent.isConnected());
  }

  /** Returns, by name, why handshakes with other nodes fail. */
  public Map<String, String> problems() {
    Map<String, String> problems = new TreeMap<>();
    for (Neighbour one : neighbours.values()) {
      String problem = one.urgent.problem();
      if (problem != null) {
        problems.put(one.name, problem);
      }
    }
    return problems;
  }

  /**
   * Returns the node through which {@code other} is reached, or null if no detour is needed or
   * known.
   */
  public @Nullable String via(String other) {
    Neighbour one = neighbours.get(other);
    Detour detour = one == null || one.detour == null ? null : one.usableDetour(clock.nanos());
    return detour == null ? null : detour.via();
  }

  /** Returns what the nodes that are reached only by a detour say of themselves, by name. */
  public Map<String, NodeHeartbeat> detoured() {
    long now = clock.nanos();
    Map<String, NodeHeartbeat> greetings = new TreeMap<>();
    for (Neighbour one : neighbours.values()) {
      Detour detour = one.usableDetour(now);
      if (detour != null) {
        greetings.put(one.name, detour.greeting());
      }
    }
    return greetings;
  }

  private Map<String, NodeHeartbeat> greetings(Predicate<Neighbour> which) {
    Map<String, NodeHeartbeat> greetings = new TreeMap<>();
    for (Neighbour one : neighbours.values()) {
      NodeHeartbeat last = one.last;
      if (last != null && which.test(one)) {
        greetings.put(one.name, last);
      }
    }
    return greetings;
  }

  /** Greets everybody at the next {@link #tick}, as this node has news. */
  public void hurry() {
    hurry = true;
  }

  /** Greets whose turn it is. Call it every 10 to 50 ms. */
  public void tick() {
    greetings.tick();
    long now = clock.nanos();
    boolean all = hurry;
    hurry = false;
    for (Neighbour one : neighbours.values()) {
      Duration period = one.last == null ? FIRST_PERIOD : PERIOD;
      if (all || now - one.greetedNanos >= period.toNanos()) {
        one.greetedNanos = now;
        greet(one, now);
      }
    }
  }

  private void greet(Neighbour one, long now) {
    Bytes greeting = self.get().encode();
    long deadlineNanos = now + TIMEOUT.toNanos();
    var unused =
        greetings
            .call(one.name, Kind.GREET, greeting, deadlineNanos)
            .thenAccept(answer -> heard(one, NodeHeartbeat.decode(answer), now));
    String via = one.isSuspect(now) ? nextDetour(one, now) : null;
    if (via != null) {
      var unusedDetour =
          greetings
              .callVia(via, one.name, Kind.GREET, greeting, deadlineNanos)
              .thenAccept(answer -> heardVia(via, one, NodeHeartbeat.decode(answer)));
    }
  }

  /** Keeps a detour that works, and otherwise tries each present node in turn. */
  private @Nullable String nextDetour(Neighbour one, long now) {
    Detour known = one.detour;
    if (known != null && now - known.heardNanos() < SUSPECT.toNanos()) {
      return known.via();
    }
    List<String> others =
        present().keySet().stream().filter(name -> !name.equals(one.name)).toList();
    return others.isEmpty() ? null : others.get(Math.floorMod(one.detoursTried++, others.size()));
  }

  private void heardVia(String via, Neighbour from, NodeHeartbeat greeting) {
    if (greeting.node().equals(from.name)) {
      from.detour = new Detour(via, greeting, clock.nanos());
    }
  }

  /** Whoever greets is greeted: only what is answered from where a node is known to be counts. */
  private CompletableFuture<Bytes> answer(NodeHeartbeat greeting) {
    if (!present().containsKey(greeting.node())) {
      meet(greeting.node(), greeting.endpoint());
    }
    return CompletableFuture.completedFuture(self.get().encode());
  }

  private void heard(Neighbour from, NodeHeartbeat greeting, long sentNanos) {
    if (!greeting.node().equals(from.name)) {
      if (!greeting.node().equals(from.mistaken)) {
        from.mistaken = greeting.node();
        LOG.log(
            System.Logger.Level.WARNING,
            "at {0} is node {1} (expected: {2})",
            from.endpoint,
            greeting.node(),
            from.name);
      }
      return;
    }
    from.last = greeting;
    from.heardNanos = clock.nanos();
    from.detour = null;
    ClusterClock.Reading time = greeting.time();
    if (time != null) {
      clock.heard(from.name, time, sentNanos);
    }
    for (Consumer<NodeHeartbeat> listener : listeners) {
      try {
        listener.accept(greeting);
      } catch (KvException e) {
        LOG.log(System.Logger.Level.WARNING, "after a greeting of " + greeting.node(), e);
      }
    }
  }

  /** Ends all links. */
  @Override
  public synchronized void close() {
    greetings.close();
    List.copyOf(neighbours.keySet()).forEach(this::forget);
  }
}
