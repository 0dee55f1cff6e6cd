package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of itself to others, several times a second. Immutable.
 *
 * @param identity who it is
 * @param endpoint where it is reached
 * @param epoch the epoch of the catalog it knows
 * @param leaving whether it is about to end, and should not be made to lead anything
 * @param leads the groups that it leads, with the term in which it does
 * @param featureLevel the highest feature level that it understands
 * @param learns the groups that it has yet to join, and up to where it has applied their entries
 * @param time its clocks, or null if its release does not report them
 */
public record NodeHeartbeat(
    NodeIdentity identity,
    Endpoint endpoint,
    long epoch,
    boolean leaving,
    int featureLevel,
    Map<Long, Integer> leads,
    Map<Long, Long> learns,
    ClusterClock.@Nullable Reading time) {
  private static final int FORMAT = 1;

  // Older nodes accept no further fields, so these travel in learns, under numbers of no group.
  private static final long FEATURE_LEVEL = -1;
  private static final long SYSTEM_MILLIS = -2;
  private static final long LEAD_MILLIS = -3;

  private static final int MAX_HOST_BYTES = 255;
  private static final int MAX_IDENTITY_BYTES = 1 << 20;

  public NodeHeartbeat {
    leads = Collections.unmodifiableSortedMap(new TreeMap<>(leads));
    learns = Collections.unmodifiableSortedMap(new TreeMap<>(learns));
  }

  public String node() {
    return identity.node();
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).bytes(identity.encode());
    out.text(endpoint.host()).number(endpoint.port());
    out.number(epoch).number(leaving ? 1 : 0).number(leads.size());
    leads.forEach((group, term) -> out.number(group).number(term));
    Map<Long, Long> fields = new TreeMap<>(learns);
    if (featureLevel != FeatureLevel.FIRST) {
      fields.put(FEATURE_LEVEL, (long) featureLevel);
    }
    if (time != null) {
      fields.put(SYSTEM_MILLIS, time.systemMillis());
      fields.put(LEAD_MILLIS, time.leadMillis());
    }
    out.number(fields.size());
    fields.forEach((group, value) -> out.number(group).number(value));
    return out.finish();
  }

  static NodeHeartbeat decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "greeting of a node");
    in.format(FORMAT);
    NodeIdentity identity = NodeIdentity.decode(in.bytes("identity", MAX_IDENTITY_BYTES));
    Endpoint endpoint = new Endpoint(in.text("host", MAX_HOST_BYTES), in.number("port", 0, 0xFFFF));
    long epoch = in.number();
    boolean leaving = in.flag("leaving");
    Map<Long, Integer> leads = new TreeMap<>();
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      leads.put(in.number(), in.number("term", 0, Integer.MAX_VALUE));
    }
    Map<Long, Long> learns = new TreeMap<>();
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      learns.put(in.number(), in.number());
    }
    in.end();
    Long level = learns.remove(FEATURE_LEVEL);
    int featureLevel = level == null ? FeatureLevel.FIRST : Math.toIntExact(level);
    Long system = learns.remove(SYSTEM_MILLIS);
    Long lead = learns.remove(LEAD_MILLIS);
    ClusterClock.Reading time =
        system == null || lead == null ? null : new ClusterClock.Reading(system, lead);
    return new NodeHeartbeat(identity, endpoint, epoch, leaving, featureLevel, leads, learns, time);
  }
}
