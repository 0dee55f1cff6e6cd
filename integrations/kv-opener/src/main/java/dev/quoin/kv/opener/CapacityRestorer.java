package dev.quoin.kv.opener;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;

/**
 * Gives the keyspace of some caches its capacity back after it was dropped, because the next put
 * creates it without one. Thread-safe.
 */
public final class CapacityRestorer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(CapacityRestorer.class.getName());
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** Stands for a keyspace that is absent, or on a standalone node, which reports no numbers. */
  private static final int NO_NUMBER = -1;

  private static final int SAMPLE_ENTRIES = 16;

  private final Kv kv;
  private final String keyspace;
  private final BackgroundTask checks;

  // What the last check found. A keyspace that is created again gets another number.
  private volatile Capacity capacity = Capacity.UNLIMITED;
  private volatile int number = NO_NUMBER;
  private volatile List<Entry> sample = List.of();

  public CapacityRestorer(Kv kv, String keyspace) {
    this.kv = kv;
    this.keyspace = keyspace;
    this.checks =
        new BackgroundTask(
            Platform.system().scheduler(),
            PERIOD,
            this::check,
            e -> LOG.log(System.Logger.Level.DEBUG, "cannot check the capacity of " + keyspace, e));
  }

  /** Starts the checks. Call it once the keyspace has its capacity. */
  public void start(Capacity current) {
    if (!current.isUnlimited()) {
      remember(current);
      checks.request();
    }
  }

  private void check() {
    try {
      Capacity found = kv.capacity(keyspace);
      if (!found.isUnlimited()) {
        remember(found);
      } else if (!capacity.isUnlimited() && wasDropped()) {
        restore();
      } else {
        capacity = found;
      }
      checks.request();
    } catch (KvException e) {
      if (Capacities.isTransient(e)) {
        throw e;
      } else if (e.code() != ErrorCode.CLOSED) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Cannot keep the capacity of the keyspace %s, so it will have none if it is dropped: %s"
                .formatted(keyspace, e.getMessage()));
      }
    }
  }

  private void remember(Capacity current) {
    capacity = current;
    number = number();
    sample =
        number == NO_NUMBER
            ? kv.keyspace(keyspace).scan(Scan.all().keysOnly().limit(SAMPLE_ENTRIES)).entries()
            : List.of();
  }

  /** Tells a drop from an operator's removal of the capacity, which keeps the entries. */
  private boolean wasDropped() {
    if (number != NO_NUMBER) {
      return number != number();
    }
    return sample.stream()
        .noneMatch(before ->
            kv.keyspace(keyspace)
                .get(before.key())
                .filter(now -> now.version().equals(before.version()))
                .isPresent());
  }

  private void restore() {
    if (kv instanceof KvClient client) {
      client.admin().trySpreadKeyspace(keyspace);
    }
    kv.setCapacity(keyspace, capacity);
    remember(capacity);
    LOG.log(
        System.Logger.Level.INFO,
        "The keyspace %s had lost its capacity, and has it again.".formatted(keyspace));
  }

  private int number() {
    if (kv instanceof EmbeddedKv embedded) {
      return StoreKeyspaces.routes(embedded).stream()
          .filter(route -> route.name().equals(keyspace))
          .mapToInt(KeyspaceRoute::number)
          .findFirst()
          .orElse(NO_NUMBER);
    }
    try {
      KeyspaceRoute route =
          kv instanceof KvClient client ? client.admin().map().keyspaces().get(keyspace) : null;
      return route == null ? NO_NUMBER : route.number();
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        throw e;
      }
      return NO_NUMBER;
    }
  }

  @Override
  public void close() {
    checks.close();
  }
}
