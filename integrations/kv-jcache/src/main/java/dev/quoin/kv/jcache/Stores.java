package dev.quoin.kv.jcache;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.engine.TemporaryDirectory;
import dev.quoin.kv.opener.SharedStore;
import dev.quoin.kv.opener.StoreOpener;
import java.nio.file.Path;
import javax.cache.CacheException;

/** Opens the stores of cache managers. Managers with the same directory share one store. */
final class Stores {
  /** A store, and the action that ends one manager's use of it. */
  record Store(Kv kv, Runnable release) {}

  private static final String STARTER = "dev/quoin/kv/boot/QuoinProperties.class";

  private Stores() {}

  static Store open(Settings settings) {
    settings.warnOfUnknownNames();
    settings.warnOfUnused();
    Object given = settings.given().get(QuoinCachingProvider.KV);
    String endpoints = settings.get("quoin.endpoints");
    String data = settings.get("quoin.data");
    try {
      if (given instanceof Kv kv) {
        spread(kv, settings);
        return new Store(kv, () -> {});
      } else if (given != null) {
        throw new CacheException(
            QuoinCachingProvider.KV + " must be a Kv, but is a " + given.getClass().getName());
      } else if (endpoints != null && data != null) {
        throw new CacheException("Both quoin.endpoints and quoin.data are set; remove one of them");
      } else if (endpoints != null) {
        return connect(endpoints, settings);
      }
      return data == null ? openTemporary(settings) : openDirectory(Path.of(data), settings);
    } catch (KvException e) {
      throw new CacheException("Cannot open the store of the caches: " + e.getMessage(), e);
    }
  }

  private static void spread(Kv kv, Settings settings) {
    if (kv instanceof KvClient client) {
      if (settings.connectsAtStartup()) {
        client.admin().trySpreadKeyspace(settings.keyspace());
      } else {
        client.admin().spreadOnFirstUse(settings.keyspace());
        client.admin().spreadOnFirstUse(BoundedCaches.of(settings).keyspace());
      }
    }
  }

  private static Store connect(String endpoints, Settings settings) {
    KvClient client = settings.opener().client(endpoints, StoreOpener::netty).build();
    try {
      spread(client, settings);
      return new Store(client, client::close);
    } catch (KvException e) {
      client.close();
      throw e;
    }
  }

  private static Kv embedded(Path directory, Settings settings) {
    return settings.opener().embed(directory, settings.engineSettings(), settings.loader()).kv();
  }

  private static Store openDirectory(Path directory, Settings settings) {
    SharedStore shared =
        SharedStore.open(
            settings.opener(), directory, settings.engineSettings(), settings.loader());
    return new Store(shared.store().kv(), shared::close);
  }

  private static Store openTemporary(Settings settings) {
    if (settings.loader().getResource(STARTER) != null) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "The JCache manager {0} has a temporary store that no other process sees, because it does not read Spring Boot''s properties. To share its caches, set quoin.endpoints or quoin.data in a .properties file that its URI names.",
          settings.uri());
    }
    TemporaryDirectory directory = TemporaryDirectory.create("quoin-jcache");
    Kv kv;
    try {
      kv = embedded(directory.path(), settings);
    } catch (RuntimeException e) {
      try (directory) {
        throw e;
      }
    }
    return new Store(
        kv,
        () -> {
          try (directory) {
            kv.close();
          }
        });
  }
}
