package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cli.command.Definitions;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.KeyspaceSize;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.PrintStream;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the target of a one-keyspace restore the definition from the backup. A keyspace that exists
 * keeps the properties that it has. Whatever differs in the end is reported as a warning.
 */
final class RestoredKeyspace {
  static final String USE_OTHER_NAME = "use --as NAME to restore under another name";

  /**
   * A recurring task or a transaction creates a dropped keyspace again, although it adds no data.
   */
  static final String ADVICE_IF_IN_USE =
      USE_OTHER_NAME
          + "; or, if you dropped the keyspace and a running application has created it again, stop the application and drop it once more";

  private final OpenStore store;
  private final Kv kv;
  private final String name;
  private final KeyspaceDefinition original;
  private final PrintStream err;
  private boolean isNew;

  RestoredKeyspace(OpenStore store, String name, KeyspaceDefinition original, PrintStream err) {
    this.store = store;
    this.kv = store.kv();
    this.name = name;
    this.original = original;
    this.err = err;
  }

  /**
   * Creates a missing keyspace in its original pool, or in the first pool if that does not exist.
   *
   * @param rule the rule that the keyspace must have, or null for its existing or original one
   */
  void create(@Nullable RouteRule rule) {
    ShardMap map = Definitions.clusterMap(kv);
    if (kv.keyspaces().contains(name)) {
      if (rule != null && (map == null || !rule.equals(map.keyspace(name).rule()))) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "keyspace %s exists, and its route cannot change; %s"
                .formatted(name, ADVICE_IF_IN_USE));
      }

      return;
    }

    RouteRule chosen = rule == null ? original.route().rule() : rule;
    if (kv instanceof KvClient client) {
      String pool = original.route().pool();
      client
          .admin()
          .createKeyspace(name, map != null && map.pools().containsKey(pool) ? pool : "", chosen);
    } else {
      StoreKeyspaces.create(
          Objects.requireNonNull(store.embedded()),
          name,
          chosen,
          original.route().valueLimitBytes());
    }
    isNew = true;
    // Separately, because an engine that lacks long keys still takes the larger values.
    raiseIfSupported(0, original.route().valueLimitBytes());
    raiseIfSupported(original.route().keyLimitBytes(), 0);
  }

  /** Returns the limits afterwards, or null if this user or store cannot raise them. */
  private @Nullable SizeLimits raiseIfSupported(int keyBytes, int valueBytes) {
    try {
      return kv.raiseLimits(name, keyBytes, valueBytes);
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNSUPPORTED && e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      return null;
    }
  }

  /**
   * Returns the keyspace's limits, or null if a standalone node does not report them to this user.
   */
  private @Nullable SizeLimits limits() {
    SizeLimits listed = new Definitions(store).limits(name);
    return listed != null ? listed : raiseIfSupported(0, 0);
  }

  /**
   * Throws TOO_LARGE if an entry of the backup exceeds the keyspace's limits, and then drops a
   * keyspace that {@link #create} has made.
   *
   * @param largest reads the backup for the sizes of its largest key and value
   */
  void checkFits(Supplier<SizeLimits> largest) {
    SizeLimits own = limits();
    if (own == null || fit(original.route().limits(), own)) {
      return;
    }
    SizeLimits needed = largest.get();
    if (fit(needed, own)) {
      return;
    }
    if (isNew) {
      kv.dropKeyspace(name);
    }
    boolean isKey = needed.keyBytes() > own.keyBytes();
    throw KvException.notApplied(
        ErrorCode.TOO_LARGE,
        "the backup has %s of up to %s bytes, but keyspace %s allows %s bytes; %s"
            .formatted(
                isKey ? "keys" : "values",
                isKey ? needed.keyBytes() : needed.valueBytes(),
                name,
                isKey ? own.keyBytes() : own.valueBytes(),
                isNew
                    ? "restore it into a store on mmap or rocks whose nodes have finished their upgrade"
                    : "raise that limit with 'kv keyspace limits'"));
  }

  private static boolean fit(SizeLimits sizes, SizeLimits limits) {
    return sizes.keyBytes() <= limits.keyBytes() && sizes.valueBytes() <= limits.valueBytes();
  }

  /**
   * Warns if the keyspace exists with a smaller capacity than in the backup, and returns whether
   * so.
   */
  boolean warnIfEvicting() {
    Capacity own = kv.keyspaces().contains(name) ? kv.capacity(name) : Capacity.UNLIMITED;
    boolean isSmaller =
        own.entries() < original.capacity().entries() || own.bytes() < original.capacity().bytes();
    if (isSmaller) {
      warn(
          "keyspace %s has a smaller capacity (%s) than in the backup (%s), so restored entries may be evicted"
              .formatted(
                  name, EvictionLog.describe(own), EvictionLog.describe(original.capacity())));
    }
    return isSmaller;
  }

  /**
   * Sets the capacity and the quota, unless the keyspace has its own. Call it after the entries are
   * written, because the restore may pass through states that are larger than the final one.
   */
  void limit() {
    if (!original.capacity().isUnlimited()) {
      restore(
          "restore the capacity (%s)".formatted(EvictionLog.describe(original.capacity())),
          this::setCapacity);
    }
    if (original.quotaBytes() != KeyspaceDefinition.NO_QUOTA) {
      restore("restore the quota (%s bytes)".formatted(original.quotaBytes()), this::setQuota);
    }
  }

  private void setCapacity() {
    if (!kv.capacity(name).isUnlimited()) {
      return;
    } else if (isUneven()) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "each shard gets an equal share, so some would evict restored entries; set a capacity with \"kv keyspace capacity\"");
    }
    kv.setCapacity(name, original.capacity());
  }

  /** Returns whether one shard is above its share of a capacity that holds all entries. */
  private boolean isUneven() {
    if (Definitions.clusterMap(kv) == null) {
      return false;
    }
    KeyspaceSize size = new KeyspaceSize(kv, name, original.capacity());
    new ScanIterator(kv.keyspace(name), Scan.all()).forEachRemaining(size::add);
    return size.isUneven();
  }

  private void setQuota() {
    Definitions.Visible own = new Definitions(store).of(name);
    if (own.pool() == null) {
      throw KvException.notApplied(ErrorCode.UNSUPPORTED, "only a cluster has quotas");
    } else if (own.quotaBytes() == KeyspaceDefinition.NO_QUOTA) {
      ((KvClient) kv).admin().setQuota(name, original.quotaBytes());
    } else {
      compare("quota", own.quotaBytes(), original.quotaBytes());
    }
  }

  /**
   * Warns if the pool or a limit differs from the backup's, or the route does although no rule was
   * chosen.
   */
  void warnAboutDifferences(@Nullable RouteRule chosen) {
    attempt(
        "check the definition",
        () -> {
          SizeLimits limits = limits();
          if (limits != null) {
            compare("key limit", limits.keyBytes(), original.route().keyLimitBytes());
            compare("value limit", limits.valueBytes(), original.route().valueLimitBytes());
          }
          Definitions.Visible own = new Definitions(store).of(name);
          if (!original.route().pool().isEmpty()) {
            compare(
                "pool", Objects.requireNonNullElse(own.pool(), "none"), original.route().pool());
          }
          RouteRule rule = own.rule();
          if (chosen == null && rule != null) {
            compare("route", rule, original.route().rule());
          }
        });
  }

  private void compare(String property, Object own, Object saved) {
    if (!own.equals(saved)) {
      warn(
          "the %s of keyspace %s is %s, but was %s in the backup"
              .formatted(property, name, own, saved));
    }
  }

  /**
   * Sets a limit. It is only a warning if this user or store cannot have it, because a retry would
   * not help.
   */
  private void restore(String action, Runnable step) {
    try {
      step.run();
    } catch (KvException e) {
      if (!Set.of(ErrorCode.FORBIDDEN, ErrorCode.UNSUPPORTED, ErrorCode.CONDITION_FAILED)
          .contains(e.code())) {
        throw new FailureReport.WithAdvice(
            e,
            "all entries of keyspace %s are restored, but you must %s with 'kv keyspace'"
                .formatted(name, action));
      }
      warn("cannot %s of keyspace %s: %s".formatted(action, name, e.getMessage()));
    }
  }

  /** Runs a check whose failure, such as a missing permission, leaves the entries intact. */
  private void attempt(String action, Runnable step) {
    try {
      step.run();
    } catch (KvException e) {
      warn("cannot %s of keyspace %s: %s".formatted(action, name, e.getMessage()));
    }
  }

  private void warn(String text) {
    err.println("kv: warning: " + text);
  }
}
