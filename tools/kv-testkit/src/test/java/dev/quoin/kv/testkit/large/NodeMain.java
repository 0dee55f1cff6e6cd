package dev.quoin.kv.testkit.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The {@link Child} that runs a node, with the memory budget that {@code kv server} sets. */
final class NodeMain {
  private NodeMain() {}

  /** Takes the path of the node's configuration. */
  @SuppressWarnings("CatchAndPrintStackTrace") // The search shows this process's output.
  public static void main(String[] arguments) {
    try {
      serve(NodeConfig.parse(Files.readString(Path.of(arguments[0])), arguments[0], Map.of()));
    } catch (Exception | Error e) {
      e.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  private static void serve(NodeConfig config) throws Exception {
    ProcessMemory.setLimitBytes(
        config.cluster() == null
            ? Runtime.getRuntime().maxMemory() / 5 * 4
            : HeapShare.WHOLE.nodeIndexBytes());
    Node node = Node.start(config, NodeParts.discovered());
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String command; (command = commands.readLine()) != null; ) {
      Object reply =
          switch (command) {
            case "ready" -> node.isReady();
            case "live" -> Heaps.liveBytes();
            case "budget" -> ProcessMemory.limitBytes();
            case "stop" -> node.stop(config.shutdownTimeout());
            case "histogram" -> {
              Heaps.printHistogram();
              yield true;
            }
            default -> throw new IllegalArgumentException("unknown command: " + command);
          };
      System.out.println(Child.REPLY + reply);
    }
  }
}
