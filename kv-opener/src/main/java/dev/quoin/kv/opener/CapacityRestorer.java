package dev.quoin.kv.opener;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;

/**
 * Gives the keyspace of some caches its capacity back after it was dropped, because the next put
 * creates it without one. Thread-safe.
 */
public final class CapacityRestorer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(CapacityRestorer.class.getName());
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** Stands for a keyspace that is absent, or not in a cluster. */
  private static final int NO_NUMBER = -1;

  private final Kv kv;
  private final String keyspace;
  private final BackgroundTask checks;

  // What the last check found. A keyspace that is created again gets another number.
  private volatile Capacity capacity = Capacity.UNLIMITED;
  private volatile int number = NO_NUMBER;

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
      capacity = current;
      number = number();
      checks.request();
    }
  }

  private void check() {
    try {
      Capacity found = kv.capacity(keyspace);
      if (!found.isUnlimited()) {
        capacity = found;
        number = number();
      } else if (number == NO_NUMBER || number != number()) {
        restore();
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

  private void restore() {
    if (kv instanceof KvClient client) {
      client.admin().trySpreadKeyspace(keyspace);
    }
    kv.setCapacity(keyspace, capacity);
    number = number();
    LOG.log(
        System.Logger.Level.INFO,
        "The keyspace %s had lost its capacity, and has it again.".formatted(keyspace));
  }

  private int number() {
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
