package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.spi.message.Feature;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the links to other nodes and the latest heartbeat of each. Nodes exchange heartbeats
 * several times a second from startup, whatever cluster they belong to. A peer that stops
 * responding is also probed through a third node, which then serves as a relay. A peer with an
 * unexpected name, or of another cluster or consensus, is never live, and is reported to {@link
 * #conflicts}. Thread-safe.
 */
public final class PeerNodes implements AutoCloseable {
  /** The heartbeat channel. It is fixed because heartbeats start before there is a cluster id. */
  public static final long CHANNEL = 0;

  /** A peer that has not responded for this long is no longer live. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** After this much silence on the direct link, the node looks for a relay. */
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(600);

  /** After this much silence, a peer is forgotten unless it is a known member or founder. */
  private static final Duration FORGET_AFTER = Duration.ofSeconds(5);

  /** After this much silence, a peer's alternative address is tried. */
  private static final Duration OTHER_ADDRESS_AFTER = Duration.ofSeconds(2);

  /** How long a peer may send heartbeats to a new node without responding to those of the node. */
  private static final Duration UNANSWERED_AFTER = Duration.ofSeconds(5);

  /** How long a refused connection shows that a node is stopped. Links retry more often. */
  private static final Duration REFUSAL_LIFETIME = Duration.ofSeconds(5);

  /** Joins the name and the address of a node whose name is taken. No name contains it. */
  private static final String NAMESAKE = " at ";

  /** The usual interval between two heartbeats. */
  public static final Duration PERIOD = Duration.ofMillis(250);

  /**
   * The heartbeat interval while this node is idle and the peer's Raft frames keep arriving. Those
   * frames show just as soon when the peer has stopped.
   */
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

  /** The heartbeat interval for a peer that has never responded. */
  private static final Duration FIRST_PERIOD = Duration.ofMillis(50);

  private static final System.Logger LOG = System.getLogger(PeerNodes.class.getName());

  /** A component that sends its own messages over the peer links. */
  public interface LinkUser {
    void connect(String node, PeerLink urgent, PeerLink bulk);

    void disconnect(String node);

    /** Called when the host of a node refuses a connection. Must not block. */
    default void refusedBy(String node) {}
  }

  /** Opens links to peers. */
  public interface LinkFactory {
    PeerLink link(Endpoint endpoint);
  }

  /** The latest heartbeat of a peer that was relayed by node {@code via}. */
  private record Relay(String via, NodeHeartbeat heartbeat, long lastResponseNanos) {}

  private record Foreign(NodeIdentity identity, long lastHeartbeatNanos) {}

  private static final class Peer {
    final String name;
    final Endpoint endpoint;
    final PeerLink urgent;
    final PeerLink bulk;
    volatile @Nullable NodeHeartbeat last;

    /** When the peer last responded directly, or else when it was added. */
    volatile long lastResponseNanos;

    /** When the last Raft frame from the peer arrived. */
    volatile long lastFrameNanos;

    long lastSentNanos;

    volatile @Nullable Relay relay;
    int relaysTried;

    /** When the first heartbeat request from the peer arrived. */
    volatile @Nullable Long firstRequestNanos;

    Peer(String name, Endpoint endpoint, LinkFactory linkFactory, long now) {
      this.name = name;
      this.endpoint = endpoint;
      this.urgent = linkFactory.link(endpoint);
      this.bulk = linkFactory.link(endpoint);
      this.lastResponseNanos = now;
      this.lastFrameNanos = now - TIMEOUT.toNanos();
      this.lastSentNanos = now - PERIOD.toNanos();
    }

    long nanosUntilHeartbeat(long now, boolean isIdle) {
      boolean isQuiet =
          isIdle
              && now - lastFrameNanos < PERIOD.toNanos()
              && silence(now) < SUSPECT_AFTER.toNanos();
      return lastSentNanos
          + (last == null ? FIRST_PERIOD : isQuiet ? IDLE_PERIOD : PERIOD).toNanos()
          - now;
    }

    /** Returns how long the peer has been silent. Raft frames count only between two heartbeats. */
    long silence(long now) {
      long sinceResponse = now - lastResponseNanos;
      long covered = IDLE_PERIOD.minus(PERIOD).toNanos();
      return Math.min(sinceResponse, Math.max(now - lastFrameNanos, sinceResponse - covered));
    }

    boolean isLive(long now) {
      return last != null && silence(now) < TIMEOUT.toNanos();
    }

    boolean isSuspect(long now) {
      return silence(now) >= SUSPECT_AFTER.toNanos();
    }

    /** Returns the relay if it works and the direct link does not, or else null. */
    @Nullable Relay usableRelay(long now) {
      Relay known = relay;
      return known != null && isSuspect(now) && now - known.lastResponseNanos() < TIMEOUT.toNanos()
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
  private final LinkFactory linkFactory;
  private final Supplier<NodeHeartbeat> self;
  private final PeerCalls calls;
  private final Conflicts conflicts;
  private final Map<String, Foreign> foreign = new ConcurrentHashMap<>();
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private final List<LinkUser> users = new CopyOnWriteArrayList<>();
  private final List<Consumer<NodeHeartbeat>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean isAnnouncing;

  /** When each address last refused a connection, unless a peer has responded there since. */
  private final Map<Endpoint, Long> refusedNanos = new ConcurrentHashMap<>();

  /** This node's cluster id as of its last heartbeat. */
  private volatile String clusterId = "";

  /** This node's consensus, once it has built a heartbeat. */
  private volatile String consensus = "";

  /** Describes the peers whose last heartbeat named another consensus, by name. */
  private final Map<String, String> otherConsensus = new ConcurrentHashMap<>();

  /** The alternative addresses that have already been logged. */
  private final Set<String> loggedAddresses = ConcurrentHashMap.newKeySet();

  /** Creates an instance with no peers. {@code self} supplies this node's current heartbeat. */
  public PeerNodes(
      String node,
      Platform platform,
      ClusterClock clock,
      LinkFactory linkFactory,
      Supplier<NodeHeartbeat> self) {
    this.node = node;
    this.clock = clock;
    this.linkFactory = linkFactory;
    this.self = self;
    this.conflicts = new Conflicts(clock);
    this.calls = new PeerCalls(node, CHANNEL, platform);
    calls.serve(Kind.HEARTBEAT, (from, request) -> answer(NodeHeartbeat.decode(request)));
  }

  /** Returns the handler for messages on {@link #CHANNEL}. */
  public PeerHandler handler() {
    return calls;
  }

  /** Connects {@code user} to all current and future links. */
  public synchronized void use(LinkUser user) {
    users.add(user);
    peers.values().forEach(peer -> user.connect(peer.name, peer.urgent, peer.bulk));
  }

  /** Adds a listener for heartbeats received over direct links. It must not block. */
  public void onHeartbeat(Consumer<NodeHeartbeat> listener) {
    listeners.add(listener);
  }

  /** Adds a peer, or reconnects to it if its endpoint has changed. */
  public synchronized void addPeer(String other, Endpoint endpoint) {
    Peer known = peers.get(other);
    if (other.equals(node) || (known != null && known.endpoint.equals(endpoint))) {
      return;
    }
    Peer added = new Peer(other, endpoint, linkFactory, clock.nanos());
    added.urgent.onRefused(() -> {
      refusedNanos.put(endpoint, clock.nanos());
      users.forEach(user -> user.refusedBy(other));
    });
    peers.put(other, added);
    calls.connect(other, added.urgent, added.bulk);
    users.forEach(user -> user.connect(other, added.urgent, added.bulk));
    if (known != null) {
      known.close();
    }
  }

  /**
   * Reconnects each peer that has been silent for a while at its next candidate address.
   *
   * @param addresses each peer's candidate addresses, from the catalog and the configuration
   */
  void tryOtherAddresses(Map<String, List<Endpoint>> addresses) {
    long now = clock.nanos();
    addresses.forEach((name, candidates) -> {
      Peer known = peers.get(name);
      if (known != null && now - known.lastResponseNanos >= OTHER_ADDRESS_AFTER.toNanos()) {
        Endpoint next =
            candidates.get((candidates.indexOf(known.endpoint) + 1) % candidates.size());
        if (!next.equals(known.endpoint)) {
          if (loggedAddresses.add(name + " at " + next)) {
            LOG.log(
                System.Logger.Level.INFO,
                "node {0} does not respond at {1}; also trying {2}",
                name,
                known.endpoint,
                next);
          }
          addPeer(name, next);
        }
      }
    });
  }

  /** Disconnects and forgets the peers that have long been silent, unless they are expected. */
  void forgetSilent(Predicate<String> expected) {
    long now = clock.nanos();
    for (Peer peer : peers.values()) {
      if (now - peer.lastResponseNanos >= FORGET_AFTER.toNanos() && !expected.test(peer.name)) {
        forget(peer.name);
      }
    }
  }

  private synchronized void forget(String other) {
    Peer known = peers.remove(other);
    if (known != null) {
      refusedNanos.remove(known.endpoint);
      otherConsensus.remove(other);
      calls.disconnect(other);
      users.forEach(user -> user.disconnect(other));
      known.close();
    }
  }

  /** Returns the latest heartbeat of every peer, however old, by node name. */
  public Map<String, NodeHeartbeat> lastHeartbeats() {
    return select(peer -> true);
  }

  /** Returns the latest heartbeat of every live peer, by node name. */
  public Map<String, NodeHeartbeat> live() {
    long now = clock.nanos();
    return select(peer -> peer.isLive(now));
  }

  /** Like {@link #live}, but omits peers whose link is disconnected. */
  public Map<String, NodeHeartbeat> reachable() {
    long now = clock.nanos();
    return select(peer -> peer.isLive(now) && peer.urgent.isConnected());
  }

  /** Returns the latest heartbeat of every peer that responds, directly or through a relay. */
  public Map<String, NodeHeartbeat> present() {
    long now = clock.nanos();
    Map<String, NodeHeartbeat> present =
        select(peer -> peer.isLive(now) && !refuses(peer.endpoint));
    present.putAll(relayed());
    return present;
  }

  /** Returns whether an address refuses connections, which shows that no node runs there. */
  public boolean refuses(Endpoint endpoint) {
    Long last = refusedNanos.get(endpoint);
    return last != null && clock.nanos() - last < REFUSAL_LIFETIME.toNanos();
  }

  /** Returns the ids of the other members that respond, directly or through a relay. */
  public Set<String> presentMembers() {
    return present().values().stream()
        .map(NodeHeartbeat::identity)
        .filter(NodeIdentity::isMember)
        .map(identity -> identity.id().text())
        .collect(Collectors.toSet());
  }

  /** Returns the handshake error of each peer that has one, by node name. */
  public Map<String, String> problems() {
    Map<String, String> problems = new TreeMap<>();
    for (Peer peer : peers.values()) {
      String problem = peer.urgent.problem();
      if (problem != null) {
        problems.put(peer.name, problem);
      }
    }
    return problems;
  }

  public Conflicts conflicts() {
    return conflicts;
  }

  /** Returns the nodes of other clusters that have recently sent a heartbeat. */
  List<NodeIdentity> foreign() {
    long now = clock.nanos();
    foreign
        .values()
        .removeIf(each -> now - each.lastHeartbeatNanos() >= Conflicts.LIFETIME.toNanos());
    return foreign.values().stream().map(Foreign::identity).toList();
  }

  /** Returns the relay to {@code other}, or null if none is needed or known. */
  public @Nullable String via(String other) {
    Peer peer = peers.get(other);
    Relay relay = peer == null || peer.relay == null ? null : peer.usableRelay(clock.nanos());
    return relay == null ? null : relay.via();
  }

  /** Returns the latest heartbeat of every peer that is reachable only through a relay. */
  public Map<String, NodeHeartbeat> relayed() {
    long now = clock.nanos();
    Map<String, NodeHeartbeat> heartbeats = new TreeMap<>();
    for (Peer peer : peers.values()) {
      Relay relay = peer.usableRelay(now);
      if (relay != null) {
        heartbeats.put(peer.name, relay.heartbeat());
      }
    }
    return heartbeats;
  }

  private Map<String, NodeHeartbeat> select(Predicate<Peer> filter) {
    Map<String, NodeHeartbeat> heartbeats = new TreeMap<>();
    for (Peer peer : peers.values()) {
      NodeHeartbeat last = peer.last;
      if (last != null && filter.test(peer)) {
        heartbeats.put(peer.name, last);
      }
    }
    return heartbeats;
  }

  /** Records that a Raft frame from a peer has arrived. Frames must come every {@link #PERIOD}. */
  public void recordFrame(String other) {
    Peer peer = peers.get(other);
    if (peer != null) {
      peer.lastFrameNanos = clock.nanos();
    }
  }

  /** Makes the next {@link #tick} send a heartbeat to every peer, to announce a change quickly. */
  public void announce() {
    isAnnouncing = true;
  }

  /** Sends the heartbeats that are due. Call it again within {@link #untilNextHeartbeat}. */
  public void tick(boolean isIdle) {
    calls.tick();
    long now = clock.nanos();
    boolean all = isAnnouncing;
    isAnnouncing = false;
    for (Peer peer : peers.values()) {
      if (all || peer.nanosUntilHeartbeat(now, isIdle) <= 0) {
        peer.lastSentNanos = now;
        sendHeartbeat(peer, now);
      }
    }
  }

  /** Returns how long an idle node may sleep. Only for the thread that calls {@link #tick}. */
  public Duration untilNextHeartbeat() {
    long now = clock.nanos();
    long nanos = IDLE_PERIOD.toNanos();
    for (Peer peer : peers.values()) {
      nanos = Math.min(nanos, peer.nanosUntilHeartbeat(now, true));
    }
    return Duration.ofNanos(Math.max(0, nanos));
  }

  private void sendHeartbeat(Peer peer, long now) {
    Bytes heartbeat = ownHeartbeat();
    long deadlineNanos = now + TIMEOUT.toNanos();
    var _ =
        calls
            .call(peer.name, Kind.HEARTBEAT, heartbeat, deadlineNanos)
            .thenAccept(answer -> onResponse(peer, NodeHeartbeat.decode(answer), now));
    String via = peer.isSuspect(now) ? nextRelay(peer, now) : null;
    if (via != null) {
      var unusedRelayed =
          calls
              .callVia(via, peer.name, Kind.HEARTBEAT, heartbeat, deadlineNanos)
              .thenAccept(answer -> onRelayedResponse(via, peer, NodeHeartbeat.decode(answer)));
    }
  }

  private Bytes ownHeartbeat() {
    NodeHeartbeat own = self.get();
    clusterId = own.identity().clusterId();
    consensus = own.consensus();
    return own.encode();
  }

  /** Returns the current relay if it works, and otherwise each live peer in turn. */
  private @Nullable String nextRelay(Peer peer, long now) {
    Relay known = peer.relay;
    if (known != null && now - known.lastResponseNanos() < SUSPECT_AFTER.toNanos()) {
      return known.via();
    }
    List<String> others = live().keySet().stream().filter(name -> !name.equals(peer.name)).toList();
    return others.isEmpty() ? null : others.get(Math.floorMod(peer.relaysTried++, others.size()));
  }

  private void onRelayedResponse(String via, Peer from, NodeHeartbeat heartbeat) {
    if (heartbeat.node().equals(from.name) && !reportIfForeign(heartbeat)) {
      from.relay = new Relay(via, heartbeat, clock.nanos());
    }
  }

  /**
   * Responds to a heartbeat and adds its sender as a peer. Only a response from a peer's known
   * address counts as proof that the peer is live.
   */
  private CompletableFuture<Bytes> answer(NodeHeartbeat heartbeat) {
    Bytes response = ownHeartbeat();
    String name = heartbeat.node();
    NodeHeartbeat known = live().get(name);
    boolean isForeign = reportIfForeign(heartbeat);
    if (known == null) {
      addPeer(name, heartbeat.endpoint());
      checkUnanswered(name);
    } else if (!isForeign
        && known.identity().disk() != heartbeat.identity().disk()
        && !known.endpoint().equals(heartbeat.endpoint())) {
      conflicts.report(
          name,
          "two nodes are named %s, at %s and at %s; node %s ignores the second"
              .formatted(name, known.endpoint(), heartbeat.endpoint(), node));
      // Responses are routed by name, so only a request lets the second node notice the conflict.
      addPeer(name + NAMESAKE + heartbeat.endpoint(), heartbeat.endpoint());
    } else if (!isForeign && !known.hasSameReplicas(heartbeat)) {
      // Only responses are recorded, so ask for one now.
      Peer peer = peers.get(name);
      if (peer != null) {
        sendHeartbeat(peer, clock.nanos());
      }
    }
    return CompletableFuture.completedFuture(response);
  }

  /** Reports a running peer whose responses to this new node go elsewhere. */
  private void checkUnanswered(String name) {
    Peer peer = peers.get(name);
    if (peer == null || peer.last != null || !clusterId.isEmpty()) {
      return;
    }
    Long first = peer.firstRequestNanos;
    if (first == null) {
      peer.firstRequestNanos = clock.nanos();
    } else if (clock.nanos() - first >= UNANSWERED_AFTER.toNanos()) {
      conflicts.report(
          name,
          ("node %1$s receives heartbeats from %2$s, but no responses; check that no other node is"
                  + " named %1$s, and that %2$s can be reached at %3$s")
              .formatted(node, name, peer.endpoint));
    }
  }

  /** Describes those of the given nodes that have another consensus than this one. */
  List<String> withOtherConsensus(Set<String> nodes) {
    return nodes.stream().flatMap(name -> Stream.ofNullable(otherConsensus.get(name))).toList();
  }

  /** Returns whether the sender has another cluster or consensus than this node, or is too old. */
  private boolean reportIfForeign(NodeHeartbeat heartbeat) {
    if (!heartbeat.consensus().equals(consensus)) {
      String conflict =
          "node %s at %s uses the consensus %s, but node %s uses %s; give all nodes of a cluster the same one"
              .formatted(
                  heartbeat.node(), heartbeat.endpoint(), heartbeat.consensus(), node, consensus);
      otherConsensus.put(heartbeat.node(), conflict);
      conflicts.report(heartbeat.node(), conflict);
      return true;
    }
    otherConsensus.remove(heartbeat.node());
    if (heartbeat.featureLevel() < Feature.MIN_LEVEL) {
      conflicts.report(heartbeat.node(), "node " + heartbeat.node() + " " + Feature.TOO_OLD);
      return true;
    }
    String other = heartbeat.identity().clusterId();
    String own = clusterId;
    if (own.isEmpty() || other.isEmpty() || own.equals(other)) {
      return false;
    }
    foreign.put(heartbeat.node(), new Foreign(heartbeat.identity(), clock.nanos()));
    conflicts.report(
        heartbeat.node(),
        ("node %s at %s belongs to cluster %s, but node %s to cluster %s; check their directories"
                + " and addresses")
            .formatted(heartbeat.node(), heartbeat.endpoint(), other, node, own));
    return true;
  }

  private void onResponse(Peer from, NodeHeartbeat heartbeat, long sentNanos) {
    if (!heartbeat.node().equals(from.name)) {
      if (!from.name.contains(NAMESAKE)) {
        conflicts.report(
            from.name,
            "node %s expected node %s at %s, but node %s responded; check the names and addresses"
                .formatted(node, from.name, from.endpoint, heartbeat.node()));
      }
      return;
    }
    if (reportIfForeign(heartbeat)) {
      // This node may have found the peer live before it had a cluster itself.
      from.last = null;
      return;
    }
    from.last = heartbeat;
    from.lastResponseNanos = clock.nanos();
    from.relay = null;
    refusedNanos.remove(from.endpoint);
    ClusterClock.Reading time = heartbeat.time();
    if (time != null) {
      clock.record(from.name, time, sentNanos);
    }
    for (Consumer<NodeHeartbeat> listener : listeners) {
      try {
        listener.accept(heartbeat);
      } catch (KvException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "failed to process a heartbeat from " + heartbeat.node(),
            e);
      }
    }
  }

  @Override
  public synchronized void close() {
    calls.close();
    List.copyOf(peers.keySet()).forEach(this::forget);
  }
}
