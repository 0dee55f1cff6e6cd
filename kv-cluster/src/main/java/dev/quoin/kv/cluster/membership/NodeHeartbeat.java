package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status that a node sends to its peers several times a second. Immutable.
 *
 * @param endpoint the sender's advertised peer endpoint
 * @param epoch the epoch of its catalog
 * @param leaving whether it must not be given leadership, because it is shutting down, has failed,
 *     has a full disk or is in maintenance
 * @param featureLevel the highest feature level that it supports
 * @param leads the term of each group that it leads
 * @param catchingUp the applied index of each group in which it is still catching up
 * @param time its clock reading, or null if its release does not report one
 * @param health its replicas that are not healthy, by group; empty if its release does not report
 *     them
 * @param fullness how full it is, or null if its release does not report that or it has no replicas
 *     yet
 * @param founders the {@linkplain Founders#digest digest} of its list while it waits to found a
 *     cluster; otherwise 0, as it is if its release does not report one
 * @param consensus the name of its consensus
 * @param holdsLongKeys whether its engine holds long keys; null from a node of the previous release
 *     whose cluster lacks the feature level for them
 */
public record NodeHeartbeat(
    NodeIdentity identity,
    Endpoint endpoint,
    long epoch,
    boolean leaving,
    int featureLevel,
    Map<Long, Integer> leads,
    Map<Long, Long> catchingUp,
    ClusterClock.@Nullable Reading time,
    Map<Long, ReplicaHealth> health,
    @Nullable Fullness fullness,
    long founders,
    String consensus,
    @Nullable Boolean holdsLongKeys) {
  private static final int FORMAT = 1;

  // These values are entries of the catchingUp map, under negative group numbers. A reader ignores
  // whatever follows that map, so a new field can be appended instead.
  private static final long FEATURE_LEVEL = -1;
  private static final long SYSTEM_MILLIS = -2;
  private static final long LEAD_MILLIS = -3;

  /** The first of the {@link Fullness#numbers}; the others follow downwards. */
  private static final long FULLNESS = -4;

  private static final long LONG_KEYS = -46;
  private static final long SKEW_MILLIS = -47;

  /**
   * The first eight characters of a consensus other than the default; the others follow downwards.
   */
  private static final long CONSENSUS = -48;

  private static final long FOUNDERS = -63;

  /** The health of group 0; those of the other groups follow downwards. */
  private static final long HEALTH = -64;

  private static final int MAX_HOST_BYTES = 255;
  private static final int MAX_IDENTITY_BYTES = 1 << 20;

  public NodeHeartbeat {
    health = Collections.unmodifiableSortedMap(new TreeMap<>(health));
    leads = Collections.unmodifiableSortedMap(new TreeMap<>(leads));
    catchingUp = Collections.unmodifiableSortedMap(new TreeMap<>(catchingUp));
  }

  public String node() {
    return identity.node();
  }

  /** Returns whether any of its replicas is sick. */
  public boolean hasSickReplica() {
    return health.values().stream().anyMatch(ReplicaHealth::isSick);
  }

  /** Returns whether another heartbeat is from the same directory, and reports the same health. */
  boolean hasSameReplicas(NodeHeartbeat other) {
    return identity.disk() == other.identity.disk() && health.equals(other.health);
  }

  @SuppressWarnings("EnumOrdinal") // The ordinals are part of the protocol.
  Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).bytes(identity.encode());
    out.text(endpoint.host()).number(endpoint.port());
    out.number(epoch).number(leaving ? 1 : 0).number(leads.size());
    leads.forEach((group, term) -> out.number(group).number(term));
    Map<Long, Long> fields = new TreeMap<>(catchingUp);
    fields.put(FEATURE_LEVEL, (long) featureLevel);
    if (time != null) {
      fields.put(SYSTEM_MILLIS, time.systemMillis());
      fields.put(LEAD_MILLIS, time.leadMillis());
      if (time.skewMillis() != null) {
        fields.put(SKEW_MILLIS, time.skewMillis());
      }
    }
    List<Long> numbers = fullness == null ? List.of() : fullness.numbers();
    for (int i = 0; i < numbers.size(); i++) {
      fields.put(FULLNESS - i, numbers.get(i));
    }
    if (!consensus.equals(ConsensusFactory.DEFAULT_NAME)) {
      byte[] name = consensus.getBytes(StandardCharsets.US_ASCII);
      ByteBuffer words = ByteBuffer.wrap(Arrays.copyOf(name, (name.length + 7) / 8 * 8));
      for (long field = CONSENSUS; words.hasRemaining(); field--) {
        fields.put(field, words.getLong());
      }
    }
    if (holdsLongKeys != null) {
      fields.put(LONG_KEYS, holdsLongKeys ? 1L : 0L);
    }
    if (founders != 0) {
      fields.put(FOUNDERS, founders);
    }
    health.forEach((group, state) -> fields.put(HEALTH - group, (long) state.ordinal()));
    out.number(fields.size());
    fields.forEach((group, value) -> out.number(group).number(value));
    return out.finish();
  }

  static NodeHeartbeat decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "node heartbeat");
    in.format(FORMAT);
    NodeIdentity identity = NodeIdentity.decode(in.bytes("identity", MAX_IDENTITY_BYTES));
    Endpoint endpoint = new Endpoint(in.text("host", MAX_HOST_BYTES), in.number("port", 0, 0xFFFF));
    long epoch = in.number();
    boolean leaving = in.flag("leaving");
    Map<Long, Integer> leads = new TreeMap<>();
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      leads.put(in.number(), in.number("term", 0, Integer.MAX_VALUE));
    }
    Map<Long, Long> catchingUp = new TreeMap<>();
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      catchingUp.put(in.number(), in.number());
    }
    // Whatever follows is a field of a later release.
    Long level = catchingUp.remove(FEATURE_LEVEL);
    int featureLevel = level == null ? 1 : Math.toIntExact(level);
    Long system = catchingUp.remove(SYSTEM_MILLIS);
    Long lead = catchingUp.remove(LEAD_MILLIS);
    Long skew = catchingUp.remove(SKEW_MILLIS);
    ClusterClock.Reading time =
        system == null || lead == null ? null : new ClusterClock.Reading(system, lead, skew);
    List<Long> numbers = new ArrayList<>();
    for (long field = FULLNESS; catchingUp.containsKey(field); field--) {
      numbers.add(catchingUp.remove(field));
    }
    StringBuilder consensus = new StringBuilder();
    for (long field = CONSENSUS; field > FOUNDERS && catchingUp.containsKey(field); field--) {
      byte[] word = ByteBuffer.allocate(8).putLong(catchingUp.remove(field)).array();
      consensus.append(new String(word, StandardCharsets.US_ASCII).trim());
    }
    Long longKeys = catchingUp.remove(LONG_KEYS);
    Long founders = catchingUp.remove(FOUNDERS);
    Map<Long, ReplicaHealth> health = new TreeMap<>();
    for (long field : List.copyOf(catchingUp.keySet())) {
      if (field <= HEALTH) {
        health.put(
            HEALTH - field, ReplicaHealth.of(Objects.requireNonNull(catchingUp.remove(field))));
      }
    }
    return new NodeHeartbeat(
        identity,
        endpoint,
        epoch,
        leaving,
        featureLevel,
        leads,
        catchingUp,
        time,
        health,
        Fullness.of(numbers),
        founders == null ? 0 : founders,
        consensus.isEmpty() ? ConsensusFactory.DEFAULT_NAME : consensus.toString(),
        longKeys == null ? null : longKeys != 0);
  }
}
