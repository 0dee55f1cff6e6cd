package dev.quoin.kv.server.config;

import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Path;
import java.util.Map;

/**
 * A node's storage configuration ({@code quoin.store}). Immutable.
 *
 * @param engine the name of the storage engine
 * @param data the data directory
 * @param durability the durability of a write when it is acknowledged
 * @param isDurabilityChosen false for {@code auto}; see {@link EmbeddedOptions#isDurabilityChosen}
 * @param keyLimitBytes the maximum key size of new keyspaces
 * @param valueLimitBytes the maximum value size of new keyspaces
 * @param keyspaceLimit the number of keyspaces at which writes stop creating new ones
 * @param settings engine-specific settings, by name
 */
public record StoreConfig(
    String engine,
    Path data,
    Durability durability,
    boolean isDurabilityChosen,
    int keyLimitBytes,
    int valueLimitBytes,
    int keyspaceLimit,
    Map<String, String> settings) {
  static final int DEFAULT_KEYSPACE_LIMIT = 1000;

  private static final String AUTO = "auto";

  /** Copies the settings. */
  public StoreConfig {
    settings = LocatedSettings.copyOf(settings);
  }

  /** Reads the {@code store} block. In a cluster, the durability must be sync. */
  static StoreConfig read(Settings settings, boolean inCluster) {
    StoreConfig config =
        new StoreConfig(
            settings.name("engine"),
            settings.path("data"),
            durability(settings, inCluster),
            !settings.text("durability").equals(AUTO),
            (int)
                settings.size(
                    "key-limit", SizeLimits.DEFAULT.keyBytes(), SizeLimits.MAX.keyBytes()),
            (int) settings.size("value-limit", 1, EmbeddedOptions.MAX_VALUE_LIMIT_BYTES),
            settings.number("keyspaces", 1, 1_000_000),
            settings.freeForm("settings"));
    settings.rejectUnknown();
    return config;
  }

  private static Durability durability(Settings settings, boolean inCluster) {
    if (settings.text("durability").equals(AUTO)) {
      return Durability.SYNC;
    }
    Durability durability = settings.oneOf("durability", Durability.values(), AUTO);
    if (inCluster && durability != Durability.SYNC) {
      throw settings.unexpected(
          "durability",
          "sync, because a cluster always syncs a write on a majority before acknowledging it");
    }
    return durability;
  }
}
