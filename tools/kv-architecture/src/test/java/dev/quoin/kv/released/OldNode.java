package dev.quoin.kv.released;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.Map;

/** Runs one node on the jars of an earlier build until its standard input is closed. */
final class OldNode {
  private OldNode() {}

  /**
   * Starts the node.
   *
   * @param arguments its configuration file
   */
  public static void main(String[] arguments) throws Exception {
    try (Node node = Node.start(NodeConfig.read(Path.of(arguments[0]), Map.of()))) {
      System.out.println(node.name() + " is ready");
      while (System.in.read() >= 0) {
        // The parent sends nothing; it closes stdin to stop the node.
      }
    }
    System.exit(0);
  }
}
