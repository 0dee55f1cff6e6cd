package dev.quoin.kv.cli;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Starts nodes in this process, and builds clients for them. */
public final class TestNodes {
  private TestNodes() {}

  /** Starts a node from the text of a configuration file. */
  public static Node start(String config) {
    return Node.start(NodeConfig.parse(config, "test", Map.of()), NodeParts.discovered());
  }

  /** Starts a standalone node with the listener {@code main} on a free port. */
  public static Node standalone(Path data) {
    return start(standaloneConfig(data));
  }

  /** Like {@link #standalone}, with a second listener named {@code grpc}. */
  public static Node standaloneWithGrpc(Path data) {
    return start(
        standaloneConfig(data)
            + "quoin.listeners.grpc { transport = grpc, endpoint = \"localhost:0\" }");
  }

  private static String standaloneConfig(Path data) {
    return "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }\n"
        .formatted(data);
  }

  /** Returns the default components of a node on a modified platform. */
  public static NodeParts parts(Platform platform) {
    return NodeParts.discovered(platform, List.of(), List.of(), List.of(), StorageListener.NONE);
  }

  /** Returns a client for the listener {@code main}. */
  public static KvClient client(Node node) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints(node.endpoints().get("main").toString())
        .build();
  }
}
