package dev.quoin.kv.core.export;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.ClusterStatus;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a {@link Layout} that its binary form omits, because earlier releases must be able to
 * read that form. It holds only what differs from the defaults. Immutable.
 *
 * @param replicas the number of replicas, by pool
 * @param limits the quotas and capacities, by keyspace number
 */
public record LayoutSupplement(Map<String, Integer> replicas, Map<Integer, Limits> limits) {
  public static final LayoutSupplement NONE = new LayoutSupplement(Map.of(), Map.of());

  private static final int FORMAT = 1;
  private static final int MAX_NAME_BYTES = 255;

  /** The quota and the capacity of a {@link KeyspaceDefinition}. */
  public record Limits(long quotaBytes, Capacity capacity) {
    private static final Limits NONE = new Limits(KeyspaceDefinition.NO_QUOTA, Capacity.UNLIMITED);
  }

  public static LayoutSupplement of(Layout layout) {
    Map<String, Integer> replicas = new TreeMap<>();
    for (Layout.Pool pool : layout.pools()) {
      if (pool.replicas() != ClusterStatus.COPIES) {
        replicas.put(pool.name(), pool.replicas());
      }
    }
    Map<Integer, Limits> limits = new TreeMap<>();
    for (Layout.Lifetime keyspace : layout.keyspaces()) {
      Limits own = new Limits(keyspace.definition().quotaBytes(), keyspace.definition().capacity());
      if (!own.equals(Limits.NONE)) {
        limits.put(keyspace.route().number(), own);
      }
    }
    return new LayoutSupplement(replicas, limits);
  }

  /** Completes a layout that {@link Layout#read} returned. */
  public Layout applyTo(Layout layout) {
    return new Layout(
        layout.store(),
        layout.timeline(),
        layout.engine(),
        layout.nodes(),
        layout.pools().stream().map(this::applyTo).toList(),
        layout.keyspaces().stream().map(this::applyTo).toList(),
        layout.lastKeyspace(),
        layout.millis());
  }

  private Layout.Pool applyTo(Layout.Pool pool) {
    return new Layout.Pool(
        pool.name(),
        pool.mode(),
        pool.groups(),
        replicas.getOrDefault(pool.name(), ClusterStatus.COPIES));
  }

  private Layout.Lifetime applyTo(Layout.Lifetime keyspace) {
    Limits own = limits.getOrDefault(keyspace.route().number(), Limits.NONE);
    return keyspace.with(
        new KeyspaceDefinition(keyspace.route(), own.quotaBytes(), own.capacity()));
  }

  public void write(BinaryWriter out) {
    out.octet(FORMAT);
    out.list(replicas.entrySet(), pool -> out.text(pool.getKey()).number(pool.getValue()));
    out.list(
        limits.entrySet(),
        keyspace -> {
          Limits own = keyspace.getValue();
          out.number(keyspace.getKey()).number(own.quotaBytes());
          out.number(own.capacity().entries()).number(own.capacity().bytes());
        });
  }

  public static LayoutSupplement read(BinaryReader in) {
    in.format(FORMAT);
    Map<String, Integer> replicas = new TreeMap<>();
    in.list(
            "pools",
            each ->
                Map.entry(
                    each.text("pool", MAX_NAME_BYTES),
                    each.number("replicas", 1, Integer.MAX_VALUE)))
        .forEach(pool -> replicas.put(pool.getKey(), pool.getValue()));
    Map<Integer, Limits> limits = new TreeMap<>();
    in.list(
            "keyspaces",
            each -> Map.entry(each.number("keyspace", 1, Integer.MAX_VALUE), readLimits(each)))
        .forEach(keyspace -> limits.put(keyspace.getKey(), keyspace.getValue()));
    return new LayoutSupplement(replicas, limits);
  }

  private static Limits readLimits(BinaryReader in) {
    long quotaBytes = in.number();
    long entries = in.number();
    long bytes = in.number();
    if (quotaBytes < 0 || entries < 1 || bytes < 1) {
      throw in.malformed("a quota or a capacity is out of range");
    }
    return new Limits(quotaBytes, new Capacity(entries, bytes));
  }
}
