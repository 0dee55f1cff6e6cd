package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.export.VersionFloor;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.transport.Identity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The route rules that keyspaces get when they are imported or restored. Immutable.
 *
 * @param rules the rules by keyspace name, or under {@link #SINGLE_SHARD}
 */
public record RouteChanges(Map<String, RouteRule> rules) {
  /**
   * Stands for the keyspaces that have the rule {@code single} and are not named. The keyspace of
   * the locks is not among them, because most rules would scatter the queue of a lock. Nor is the
   * keyspace of users and roles, which the nodes manage.
   */
  public static final String SINGLE_SHARD = "*";

  private static final int MAX_NAMES = 10;

  public RouteChanges {
    rules = Map.copyOf(rules);
  }

  /**
   * Returns a sentence about the keyspaces that need another rule to spread, or null if none does.
   */
  public static @Nullable String advice(Collection<KeyspaceRoute> keyspaces) {
    List<String> names =
        keyspaces.stream().filter(RouteChanges::isConfined).map(KeyspaceRoute::name).toList();
    if (names.isEmpty()) {
      return null;
    }
    return "%s %s%s cannot spread beyond one shard, because of the route single; if one is not enough, copy the data with: kv restore --keyspace OLD --as NEW --route RULE"
        .formatted(
            names.size() == 1 ? "keyspace" : "keyspaces",
            String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES))),
            names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
  }

  private static boolean isConfined(KeyspaceRoute keyspace) {
    return keyspace.rule() instanceof RouteRule.Single
        && !keyspace.name().equals(Leases.KEYSPACE)
        && !keyspace.name().equals(Identity.ACCOUNTS);
  }

  /** Throws NOT_FOUND unless every named keyspace is among these. */
  public void check(Collection<String> keyspaces) {
    for (String name : new TreeSet<>(rules.keySet())) {
      if (!name.equals(SINGLE_SHARD) && !keyspaces.contains(name)) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND,
            "cannot change the route of keyspace %s, which is not among %s"
                .formatted(name, new TreeSet<>(keyspaces)));
      }
    }
  }

  private RouteRule ruleOf(KeyspaceRoute keyspace) {
    return rules.getOrDefault(
        keyspace.name(),
        isConfined(keyspace) ? rules.getOrDefault(SINGLE_SHARD, keyspace.rule()) : keyspace.rule());
  }

  /** Returns an image with the same entries and the new rules, after a {@link #check}. */
  public Image applyTo(Image image) {
    Layout before = image.layout();
    check(before.routes().keySet());
    Layout after = before.withKeyspaces(before.keyspaces().stream().map(this::changed).toList());
    return new Image() {
      @Override
      public Layout layout() {
        return after;
      }

      @Override
      public void replay(Consumer<Row> sink) {
        image.replay(sink);
      }

      @Override
      public VersionFloor reserveVersions(String copyId) {
        return image.reserveVersions(copyId);
      }
    };
  }

  private Layout.Lifetime changed(Layout.Lifetime keyspace) {
    return keyspace.with(changed(keyspace.definition(), keyspace.route().pool()));
  }

  /**
   * Returns a definition in a pool, with its new rule. A new rule removes the capacity, because
   * each shard gets an equal share of it, and one that gets more entries would evict them at once.
   */
  KeyspaceDefinition changed(KeyspaceDefinition definition, String pool) {
    KeyspaceRoute route = definition.route();
    RouteRule rule = ruleOf(route);
    Capacity capacity = definition.capacity();
    if (!capacity.isUnlimited()
        && !rule.equals(route.rule())
        && !(rule instanceof RouteRule.Single)) {
      System.getLogger(RouteChanges.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "keyspace %s gets no capacity, because with its new route that could evict copied entries; it was %s, and \"kv keyspace capacity\" sets it again"
                  .formatted(route.name(), EvictionLog.describe(capacity)));
      capacity = Capacity.UNLIMITED;
    }
    return new KeyspaceDefinition(
        new KeyspaceRoute(
            route.name(),
            route.number(),
            pool,
            rule,
            route.keyLimitBytes(),
            route.valueLimitBytes()),
        definition.quotaBytes(),
        capacity);
  }
}
