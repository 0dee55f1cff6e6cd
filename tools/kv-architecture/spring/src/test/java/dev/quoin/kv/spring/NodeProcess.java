package dev.quoin.kv.spring;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.util.Map;

/** Runs a node with the settings in its argument, until its standard input is closed. */
final class NodeProcess {
  private NodeProcess() {}

  public static void main(String[] arguments) throws IOException {
    try (Node node = Node.start(NodeConfig.parse(arguments[0], "test", Map.of()))) {
      System.in.readAllBytes();
    }
  }
}
