package dev.quoin.kv.core.salvage;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.meta.CapacityRecord;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What is left of the table {@code meta} of a damaged store, and the keyspace of each table. */
public final class SalvagedMetadata {
  private final Map<String, KeyspaceRoute> byTable = new TreeMap<>();
  private final Set<String> lostNames = new TreeSet<>();
  private final Map<Bytes, Bytes> capacityRecords = new HashMap<>();
  private int lastKeyspace;
  private long ceiling;
  private long timestamp;
  private @Nullable String identity;
  private boolean incomplete;

  /**
   * Reads a record. Throws DAMAGED if it is corrupt, or another code for the wrong kind of store.
   */
  public void add(Bytes key, Bytes record) {
    ByteBuffer fields = MetaRecord.open(key, record);
    String name = KeyspaceRecords.nameOf(key);
    if (name != null) {
      KeyspaceRoute route = KeyspaceRecords.decode(name, fields);
      byTable.put(StoreLayout.table(route.number()), route);
      lastKeyspace = Math.max(lastKeyspace, route.number());
    } else if (key.equals(KeyspaceRecords.LAST_NUMBER)) {
      lastKeyspace = Math.max(lastKeyspace, fields.getInt());
    } else if (CapacityRecord.isKey(key)) {
      capacityRecords.put(Bytes.copyOf(key.asByteBuffer()), Bytes.copyOf(record.asByteBuffer()));
    } else if (key.equals(RevisionSource.KEY)) {
      ceiling = fields.getLong();
      timestamp = Math.max(timestamp, fields.getLong());
    } else if (key.equals(MetaRecord.IDENTITY)) {
      identity = Bytes.copyOf(fields).toUtf8();
    } else if (key.equals(StoreLayout.KEY)) {
      StoreLayout.EMBEDDED.check(record);
    }
  }

  /** Notes the loss of a record, or of unknown records if {@code key} is null. */
  public void lost(@Nullable Bytes key) {
    incomplete = true;
    String name = key == null ? null : KeyspaceRecords.nameOf(key);
    if (name != null && isValid(name)) {
      lostNames.add(name);
    }
  }

  private static boolean isValid(String name) {
    try {
      Arguments.checkKeyspace(name);
      return true;
    } catch (KvException e) {
      return false; // the damage is in the name
    }
  }

  /**
   * Gives a keyspace to each table that may have lost its record, and returns those keyspaces. If
   * no record is lost, such a table belongs to a dropped keyspace.
   */
  public List<KeyspaceRoute> adopt(List<String> tables) {
    List<String> orphans =
        tables.stream().filter(table -> incomplete && !byTable.containsKey(table)).toList();
    for (String table : orphans) {
      if (StoreLayout.isKeyspace(table)) {
        lastKeyspace = Math.max(lastKeyspace, StoreLayout.keyspace(table));
      }
    }
    List<KeyspaceRoute> adopted = new ArrayList<>();
    for (String table : orphans) {
      int number = StoreLayout.isKeyspace(table) ? StoreLayout.keyspace(table) : ++lastKeyspace;
      String name =
          orphans.size() == 1 && lostNames.size() == 1
              ? lostNames.iterator().next()
              : "salvaged-" + number;
      for (int suffix = 2; isTaken(name); suffix++) {
        name = "salvaged-" + number + "-" + suffix;
      }
      KeyspaceRoute route =
          new KeyspaceRoute(
              name,
              number,
              KeyspaceRecords.NO_POOL,
              RouteRule.single(),
              EngineLimits.GUARANTEED_KEY_BYTES,
              SizeLimits.MAX.valueBytes());
      byTable.put(table, route);
      adopted.add(route);
    }
    return adopted;
  }

  private boolean isTaken(String name) {
    return routes().stream().anyMatch(route -> route.name().equals(name));
  }

  /** Returns the keyspaces by the name of their table in the damaged store. */
  public Map<String, KeyspaceRoute> byTable() {
    return byTable;
  }

  public Collection<KeyspaceRoute> routes() {
    return byTable.values();
  }

  public List<KeyspaceDefinition> definitions() {
    return routes().stream()
        .map(route ->
            CapacityRecord.define(route, capacityRecords.get(CapacityRecord.key(route.number()))))
        .toList();
  }

  public int lastKeyspace() {
    return lastKeyspace;
  }

  /** Returns the last readable {@link RevisionSource#ceiling}, or 0. */
  public long ceiling() {
    return ceiling;
  }

  public long timestamp() {
    return timestamp;
  }

  public @Nullable String identity() {
    return identity;
  }

  /** Returns whether any record may be missing or outdated. */
  public boolean isIncomplete() {
    return incomplete;
  }
}
