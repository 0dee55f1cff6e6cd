package dev.quoin.kv.simulation.search;

import dev.quoin.kv.Kv;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A client of a standalone node, connected through a socket. */
final class NodeStack extends LocalStack {
  private final String transport;
  private Node node;
  private KvClient client;

  NodeStack(String transport, Path parent) {
    super(new MmapEngineFactory(), parent);
    this.transport = transport;
    start();
  }

  @Override
  void start() {
    Platform platform = time.platform();
    NodeConfig config =
        NodeConfig.parse(
            """
            quoin.listeners.main { endpoint = "127.0.0.1:0", transport = %s }
            quoin.listeners.backup { endpoint = "127.0.0.1:0", transport = netty }
            quoin.store.durability = buffered
            """
                .formatted(transport),
            "a test",
            Map.of("QUOIN_STORE_DATA", data().toString()));
    node =
        Node.start(
            config,
            NodeParts.discovered(platform, List.of(), List.of(), List.of(), StorageListener.NONE));
    client = connect("main", transport);
  }

  KvClient clientWithoutRetries() {
    return builder("main", transport).retry(RetryOptions.defaults().attempts(1)).build();
  }

  private KvClient connect(String listener, String protocol) {
    return builder(listener, protocol).build();
  }

  private KvClientBuilder builder(String listener, String protocol) {
    Platform platform = time.platform();
    return KvClient.builder()
        .transport(
            protocol.equals(GrpcTransport.NAME)
                ? GrpcTransport.client(GrpcOptions.defaults().platform(platform))
                : NettyTransport.client(NettyOptions.builder().platform(platform).build()))
        .endpoints(String.valueOf(node.endpoints().get(listener)))
        .platform(platform)
        .pool(PoolOptions.defaults().ping(TIMEOUT, TIMEOUT))
        .timeout(TIMEOUT)
        .closeTimeout(Duration.ZERO);
  }

  @Override
  void stop() {
    client.close();
    node.stop(Duration.ZERO);
  }

  /** Uses a listener of its own, because gRPC does not carry backups. */
  @Override
  void backUp(Backups backups) {
    try (KvClient source = connect("backup", NettyTransport.NAME)) {
      Backup.of(source).to(backups);
    }
  }

  @Override
  public Kv kv() {
    return client;
  }

  /** Starts a compaction, which runs during the following steps. */
  @Override
  public void compact() {
    client.admin().compact();
  }
}
