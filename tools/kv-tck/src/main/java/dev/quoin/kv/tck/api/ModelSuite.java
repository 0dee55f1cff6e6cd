package dev.quoin.kv.tck.api;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.search.ApiSearch;
import dev.quoin.kv.tck.search.Capability;
import dev.quoin.kv.tck.search.Stack;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Compares a store with a model under random programs, which use every feature that it has. */
abstract class ModelSuite extends KvSuite {
  private static final int PROGRAMS = 10;
  private static final int PROGRAMS_WITH_LONG_KEYS = 3;

  ModelSuite(KvTck subject) {
    super(subject);
  }

  @Test
  void randomKeyspaceOperationsMatchASortedMapModel() {
    Set<Capability> capabilities = capabilities();
    new ApiSearch(capabilities, seed -> new KitStack(capabilities))
        .run(Seeds.next("model"), Seeds.rounds(PROGRAMS));
  }

  @Test
  void programsWithLongKeysMatchTheModel() {
    assumeSupported(() -> kv.raiseLimits(users.name(), SizeLimits.MAX.keyBytes(), 0));
    Set<Capability> capabilities = EnumSet.of(Capability.LONG_KEYS);
    capabilities.addAll(capabilities());
    new ApiSearch(capabilities, seed -> new KitStack(capabilities))
        .run(Seeds.next("long keys"), Seeds.rounds(PROGRAMS_WITH_LONG_KEYS));
  }

  private Set<Capability> capabilities() {
    Bytes key = key(0);
    Map<Capability, Runnable> probes = new EnumMap<>(Capability.class);
    probes.put(
        Capability.UPDATES,
        () -> {
          users.expire(key, Expiry.NEVER);
          users.batch(Batch.builder().put(key, key, Expiry.KEPT).build());
        });
    probes.put(Capability.WATCHES, () -> users.watch(KeyRange.all()).close());
    probes.put(
        Capability.TRANSACTIONS,
        () -> {
          kv.transact(TransactionRequest.builder().ifAbsent(users.name(), key).build());
          Futures.join(kv.transactAsync(tx -> tx.get(users.name(), key)));
        });
    probes.put(Capability.LEASES, () -> kv.lease(Duration.ofMinutes(1)).close());
    probes.put(Capability.CAPACITIES, () -> kv.setCapacity(users.name(), Capacity.UNLIMITED));
    probes.values().removeIf(probe -> !isSupported(probe));
    return probes.keySet();
  }

  private boolean isSupported(Runnable probe) {
    try {
      probe.run();
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNSUPPORTED || subject.requiresEveryFeature()) {
        throw e;
      }
      return false;
    }
  }

  /** The store of this test, on the real clock. It is emptied after each program. */
  private final class KitStack implements Stack {
    private final Set<Capability> capabilities;

    KitStack(Set<Capability> capabilities) {
      this.capabilities = capabilities;
    }

    @Override
    public Kv kv() {
      return kv;
    }

    @Override
    public long nowMillis() {
      return Platform.system().clock().wallMillis();
    }

    /** Longer than the test, so an entry expires at once or not at all. */
    @Override
    public long clockToleranceMillis() {
      return Duration.ofHours(1).toMillis();
    }

    @Override
    public void idle() {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }

    @Override
    public ReadOptions prepareRead(Consistency wanted) {
      boolean isCurrent = wanted == Consistency.LINEARIZABLE || wanted == Consistency.SEQUENTIAL;
      return isCurrent && subject.consistencies().contains(wanted)
          ? ReadOptions.of(wanted)
          : ReadOptions.DEFAULT;
    }

    @Override
    public void reopen() {
      kv = subject.reopened(kv);
    }

    @Override
    public void close() {
      for (String name : KEYSPACES) {
        if (capabilities.contains(Capability.CAPACITIES)) {
          kv.setCapacity(name, Capacity.UNLIMITED);
        }
        kv.keyspace(name).deleteRange(KeyRange.all());
      }
    }
  }
}
