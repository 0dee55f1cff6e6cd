package dev.quoin.kv.testkit;

import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The immutable configuration of a {@link TestCluster}, for example {@code
 * TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory()).nodes(5)}.
 */
public final class TestClusterOptions {
  final StorageEngineFactory engine;
  final PhysicalLogFactory log;
  final Map<String, String> settings;
  final int nodes;
  final int shards;
  final Duration heartbeat;
  final @Nullable Path directory;
  final Supplier<Transports> transports;
  final Tracer tracer;

  private TestClusterOptions(
      StorageEngineFactory engine,
      PhysicalLogFactory log,
      Map<String, String> settings,
      int nodes,
      int shards,
      Duration heartbeat,
      @Nullable Path directory,
      Supplier<Transports> transports,
      Tracer tracer) {
    this.engine = engine;
    this.log = log;
    this.settings = Map.copyOf(settings);
    this.nodes = nodes;
    this.shards = shards;
    this.heartbeat = heartbeat;
    this.directory = directory;
    this.transports = transports;
    this.tracer = tracer;
  }

  /**
   * Returns options for three nodes and four shards, with in-memory disks and an in-process
   * network. An engine that bypasses the platform's file I/O also needs {@link #directory}.
   */
  public static TestClusterOptions of(StorageEngineFactory engine, PhysicalLogFactory log) {
    return new TestClusterOptions(
        engine,
        log,
        Map.of(),
        3,
        4,
        Duration.ofMillis(100),
        null,
        Transports::loopback,
        Tracer.NONE);
  }

  /** Returns a copy with these engine settings. */
  public TestClusterOptions settings(Map<String, String> ofEngine) {
    return new TestClusterOptions(
        engine, log, ofEngine, nodes, shards, heartbeat, directory, transports, tracer);
  }

  /** Returns a copy with this number of nodes. */
  public TestClusterOptions nodes(int count) {
    return new TestClusterOptions(
        engine, log, settings, count, shards, heartbeat, directory, transports, tracer);
  }

  /** Returns a copy with this number of shards. */
  public TestClusterOptions shards(int count) {
    return new TestClusterOptions(
        engine, log, settings, nodes, count, heartbeat, directory, transports, tracer);
  }

  /** Returns a copy with this heartbeat interval. A shorter interval speeds up failover. */
  public TestClusterOptions heartbeat(Duration period) {
    return new TestClusterOptions(
        engine, log, settings, nodes, shards, period, directory, transports, tracer);
  }

  /** Returns a copy that stores each node's data in a real subdirectory of {@code parent}. */
  public TestClusterOptions directory(Path parent) {
    return new TestClusterOptions(
        engine, log, settings, nodes, shards, heartbeat, parent, transports, tracer);
  }

  /** Returns a copy that uses these socket transports instead of the in-process network. */
  public TestClusterOptions sockets(
      ServerTransportFactory server, Supplier<ClientTransport> client, PeerTransportFactory peers) {
    return new TestClusterOptions(
        engine,
        log,
        settings,
        nodes,
        shards,
        heartbeat,
        directory,
        () -> Transports.sockets(server, client, peers),
        tracer);
  }

  /** Returns a copy whose nodes and clients record spans with this tracer. */
  public TestClusterOptions tracer(Tracer recorder) {
    return new TestClusterOptions(
        engine, log, settings, nodes, shards, heartbeat, directory, transports, recorder);
  }
}
