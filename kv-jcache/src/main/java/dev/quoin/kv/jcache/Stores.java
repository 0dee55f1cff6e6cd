package dev.quoin.kv.jcache;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.internal.TemporaryDirectory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Opens the stores of cache managers. Managers with the same directory share one store. */
final class Stores {
  /** A store, and the action that ends one manager's use of it. */
  record Store(Kv kv, Runnable release) {}

  private record Shared(Kv kv, AtomicInteger users) {}

  private final Map<Path, Shared> directories = new HashMap<>();

  Store open(Settings settings) {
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
      return data == null
          ? openTemporary()
          : openDirectory(Path.of(data).toAbsolutePath().normalize());
    } catch (KvException e) {
      throw new CacheException("Cannot open the store of the caches: " + e.getMessage(), e);
    }
  }

  private static void spread(Kv kv, Settings settings) {
    if (kv instanceof KvClient client) {
      client.admin().trySpreadKeyspace(settings.keyspace());
    }
  }

  private static Store connect(String endpoints, Settings settings) {
    KvClientBuilder builder = KvClient.builder().endpoints(endpoints);
    Credentials credentials =
        new Credentials(
            Objects.requireNonNullElse(settings.get("quoin.username"), ""),
            Objects.requireNonNullElse(settings.get("quoin.password"), ""));
    String token = settings.get("quoin.token");
    Path certificate = path(settings, "quoin.tls.certificate");
    Path key = path(settings, "quoin.tls.key");
    Path authority = path(settings, "quoin.tls.ca");
    NettyOptions.Builder options = NettyOptions.builder();
    if (certificate != null || key != null || authority != null) {
      options.tls(Tls.open(new TlsFiles(certificate, key, authority)));
    }
    KvClient client =
        builder
            .credentials(() -> token == null ? credentials : Credentials.ofToken(token))
            .transport(NettyTransport.client(options.build()))
            .build();
    try {
      spread(client, settings);
      return new Store(client, client::close);
    } catch (KvException e) {
      client.close();
      throw e;
    }
  }

  private static @Nullable Path path(Settings settings, String name) {
    String value = settings.get(name);
    return value == null ? null : Path.of(value);
  }

  private static Kv embedded(Path directory) {
    return EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)));
  }

  private synchronized Store openDirectory(Path directory) {
    Shared shared =
        directories.computeIfAbsent(
            directory, path -> new Shared(embedded(path), new AtomicInteger()));
    shared.users().incrementAndGet();
    return new Store(shared.kv(), () -> release(directory, shared));
  }

  private synchronized void release(Path directory, Shared shared) {
    if (shared.users().decrementAndGet() == 0) {
      directories.remove(directory);
      shared.kv().close();
    }
  }

  private static Store openTemporary() {
    TemporaryDirectory directory = TemporaryDirectory.create("quoin-jcache");
    Kv kv = embedded(directory.path());
    return new Store(
        kv,
        () -> {
          try (directory) {
            kv.close();
          }
        });
  }
}
