package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.NodeLink;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.StoreConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.DataDirectories;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The backend of a standalone node: an embedded store, its own or the application's. */
final class StandaloneBackend implements NodeBackend {
  private final EmbeddedKv store;
  private final StoreService service;
  private final DeviceFailureListener device;
  private final Platform platform;
  private final String instance;

  private StandaloneBackend(
      EmbeddedKv store, StoreService service, DeviceFailureListener device, Platform platform) {
    this.store = store;
    this.service = service;
    this.device = device;
    this.platform = platform;
    this.instance = Long.toHexString(platform.random().nextLong());
  }

  static StandaloneBackend open(
      NodeConfig config, Components parts, SessionListener sessions, Closers closers) {
    DeviceFailureListener device = new DeviceFailureListener();
    EmbeddedKv store = parts.served();
    if (store == null) {
      store = store(config.store(), parts, device);
      closers.add(store::close);
    } else if (NodeLink.directory(store).isEmpty()) {
      DataDirectories.create(parts.platform().files(), config.store().data());
    }
    closers.add(
        new DeviceMonitor(config.store().data(), NodeLink.engine(store), parts.platform(), device)
            ::close);
    StoreService service = StoreService.open(store, config.sessions(), sessions);
    closers.add(service::close);
    // On an application's store, the limit would also reject the application's own writes.
    if (parts.served() == null) {
      service.limitKeyspaces(config.store().keyspaceLimit());
    }
    return new StandaloneBackend(store, service, device, parts.platform());
  }

  private static EmbeddedKv store(
      StoreConfig config, Components parts, DeviceFailureListener device) {
    StorageListener listener = StorageListener.both(parts.storageListener(), device);
    parts.engine().get().checkSettings(config.settings());
    DataDirectories.create(parts.platform().files(), config.data());
    StorageEngine engine =
        parts.engine().get().open(config.data(), parts.platform(), listener, config.settings());
    EmbeddedOptions options =
        EmbeddedOptions.defaults()
            .keyLimitBytes(config.keyLimitBytes())
            .valueLimitBytes(config.valueLimitBytes())
            .platform(parts.platform());
    return EmbeddedKv.open(
        engine, config.isDurabilityChosen() ? options.durability(config.durability()) : options);
  }

  @Override
  public RequestService requests(Supplier<Map<String, String>> facts) {
    return new StandaloneRequests(service, facts, platform);
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>(service.facts());
    facts.put(Facts.INSTANCE, instance);
    facts.putAll(NodeFacts.of(evictions()));
    return facts;
  }

  @Override
  public @Nullable String obstacle() {
    return device.failure.isDone() ? "its storage device has failed" : null;
  }

  @Override
  public boolean exists(String keyspace) {
    return service.hasKeyspace(keyspace);
  }

  @Override
  public boolean hasQuota(String keyspace) {
    return false;
  }

  @Override
  public int sessions() {
    return service.sessions();
  }

  @Override
  public int snapshots() {
    return service.snapshots();
  }

  @Override
  public List<EvictionLog.Summary> evictions() {
    return StoreKeyspaces.evictions(store);
  }

  @Override
  public Export export() {
    return StoreExport.live(store);
  }

  @Override
  public @Nullable Cluster cluster() {
    return null;
  }

  @Override
  public void advertise(Map<String, Endpoint> endpoints) {
    // Clients of a standalone node are configured with its address.
  }

  @Override
  public CompletableFuture<KvException> failure() {
    return device.failure;
  }

  /** Completes a future when the engine reports that the storage device has failed. */
  private static final class DeviceFailureListener implements StorageListener {
    private final CompletableFuture<KvException> failure = new CompletableFuture<>();

    @Override
    public void deviceFailed(Path directory, KvException cause) {
      failure.complete(
          KvException.inDoubt(
              cause.code(),
              "the storage device of %s failed (%s); the node has stopped, and its latest writes may not be durable until it is restarted"
                  .formatted(directory, cause.getMessage()),
              cause));
    }
  }

  /**
   * Polls for the device failures that reach the node through no listener. An engine that the
   * application has opened notifies only the application. And if the data directory is removed,
   * writes to open files still succeed, but would be lost when the process exits.
   */
  private static final class DeviceMonitor implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Path directory;
    private final StorageEngine engine;
    private final Platform platform;
    private final StorageListener listener;
    private Scheduler.Cancellable next;
    private boolean closed;

    DeviceMonitor(
        Path directory, StorageEngine engine, Platform platform, StorageListener listener) {
      this.directory = directory;
      this.engine = engine;
      this.platform = platform;
      this.listener = listener;
      this.next = platform.scheduler().schedule(this::check, PERIOD);
    }

    private void check() {
      KvException failure =
          platform.files().exists(directory)
              ? engine.deviceFailure().orElse(null)
              : new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the directory was removed");
      synchronized (this) {
        if (closed) {
          return;
        }
        if (failure == null) {
          next = platform.scheduler().schedule(this::check, PERIOD);
          return;
        }
      }
      listener.deviceFailed(directory, failure);
    }

    @Override
    public synchronized void close() {
      closed = true;
      next.cancel();
    }
  }
}
