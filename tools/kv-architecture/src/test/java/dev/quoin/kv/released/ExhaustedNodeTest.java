package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that preview 6 left out of heap starts with the same heap, and has lost nothing. */
@Tag("integration")
@Tag("compatibility")
class ExhaustedNodeTest {
  private static final List<String> FLAGS =
      List.of(
          "-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
  private static final int DOCUMENTS = 450;

  private final int port = FreePorts.next(2);
  private final List<Process> processes = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void afterATransactionThatReadsMoreThanTheHeap() throws Exception {
    Process old = startOld();
    runOld("reads");
    assertRunsOutOfMemory(old);
    assertRunsOutOfMemory(startOld());

    startCurrent();
    try (Kv kv = OldLoad.connect(port)) {
      for (int i = 0; i < DOCUMENTS; i++) {
        assertThat(kv.keyspace("shop").get(utf8("doc" + i)).map(Entry::value))
            .contains(OldLoad.document(i));
      }
    }
  }

  @Test
  void afterShortClientsWhoseResultsFillTheHeap() throws Exception {
    Process old = startOld();
    long acknowledged = runOld("jobs").lines().filter("done"::equals).count();
    assertRunsOutOfMemory(old);

    startCurrent();
    try (Kv kv = OldLoad.connect(port)) {
      long runs = kv.keyspace("shop").increment(utf8("runs"), 0);
      assertThat(runs - acknowledged).as("the last job was in doubt").isBetween(0L, 1L);
      assertThat(kv.transact(OldLoad.job()).succeeded()).isTrue();
    }
  }

  private String runOld(String load) throws Exception {
    Path output = directory.resolve("load.log");
    Process client = Release.SIXTH.run(OldLoad.class, output, "" + port, load);
    processes.add(client);
    assertThat(client.waitFor()).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }

  /** Runs on the jars of preview 6, until the node fails a call. */
  static final class OldLoad {
    private OldLoad() {}

    public static void main(String[] arguments) {
      int port = Integer.parseInt(arguments[0]);
      if (arguments[1].equals("reads")) {
        readAllDocuments(port);
      } else {
        runJobs(port);
      }
      System.exit(0);
    }

    private static void readAllDocuments(int port) {
      TransactionRequest.Builder reads = TransactionRequest.builder();
      try (Kv kv = connect(port)) {
        for (int i = 0; i < DOCUMENTS; i++) {
          kv.keyspace("shop").put(utf8("doc" + i), document(i));
          reads.then(Operation.get("shop", utf8("doc" + i)));
        }
        assertThatThrownBy(() -> kv.transact(reads.build())).isInstanceOf(KvException.class);
      }
    }

    private static void runJobs(int port) {
      try (Kv kv = connect(port)) {
        kv.keyspace("shop").put(utf8("doc"), document(0));
      }
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < DOCUMENTS; i++) {
                  try (Kv kv = connect(port)) {
                    System.out.println(kv.transact(job()).succeeded() ? "done" : "skipped");
                  }
                }
              })
          .isInstanceOf(KvException.class);
    }

    static TransactionRequest job() {
      return TransactionRequest.builder()
          .then(Operation.increment("shop", utf8("runs"), 1), Operation.get("shop", utf8("doc")))
          .build();
    }

    static Bytes document(int number) {
      byte[] content = new byte[250_000];
      Arrays.fill(content, (byte) number);
      return Bytes.copyOf(content);
    }

    static Kv connect(int port) {
      return ClusterAddress.parse("127.0.0.1:" + port)
          .client()
          .timeout(Duration.ofSeconds(15))
          .build();
    }
  }

  private Process startOld() throws IOException {
    processes.add(Release.SIXTH.runWith(FLAGS, OldNode.class, log(), config().toString()));
    return processes.getLast();
  }

  private void startCurrent() throws Exception {
    processes.add(new TestJvm(FLAGS, OldNode.class, config()).start(log()));
    Awaits.until("the node is ready", () -> Files.readString(log()).contains("n1 is ready"));
  }

  private void assertRunsOutOfMemory(Process node) throws Exception {
    Awaits.until("the node exits", () -> !node.isAlive());
    assertThat(log()).content().contains("OutOfMemoryError");
  }

  private Path log() {
    return directory.resolve("node.log");
  }

  private Path config() throws IOException {
    String text =
        """
        quoin.node.name = n1
        quoin.store.data = "%s"
        quoin.listeners.main.endpoint = "127.0.0.1:%s"
        quoin.cluster { shards = 1, founders.n1 = "127.0.0.1:%s" }
        """
            .formatted(directory.resolve("n1"), port, port + 1);
    return Files.writeString(directory.resolve("node.conf"), text);
  }
}
