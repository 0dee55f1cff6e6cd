package dev.quoin.kv.http;

import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster of the real nodes 1, 2 and 3, which a test may stop and start again. */
final class ThreeNodes implements AutoCloseable {
  private final Path directory;
  private final Map<Integer, WebNode> running = new HashMap<>();
  private final int firstPort = FreePorts.next(6);

  ThreeNodes(Path directory) {
    this.directory = directory;
  }

  /** Starts the nodes that are not running, and waits until all are ready. */
  void start() throws Exception {
    for (int number : List.of(1, 2, 3)) {
      running.computeIfAbsent(number, this::startNode);
    }
    for (WebNode node : running.values()) {
      Awaits.until("the nodes to be ready", () -> node.get("/readyz").statusCode() == 200);
    }
  }

  private WebNode startNode(int number) {
    String settings =
        """
        endpoint = "localhost:%s" }, quoin.node.name = n%s, quoin.store.durability = sync, quoin.cluster {
          founders { n1 = "localhost:%s", n2 = "localhost:%s", n3 = "localhost:%s" }, shards = 1
        """
            .formatted(firstPort + 2 + number, number, firstPort, firstPort + 1, firstPort + 2);
    return WebNode.start(directory.resolve("n" + number), settings);
  }

  WebNode get(int number) {
    return running.get(number);
  }

  void stop(int number) {
    running.remove(number).close();
  }

  @Override
  public void close() {
    running.values().forEach(WebNode::close);
  }
}
