package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.logging.ServerLog;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.LoggingConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed sync stops the node and its process, with one error message and a nonzero exit code. */
@Timeout(180)
@Tag("integration")
class FailedDeviceTest {
  @TempDir Path directory;

  private Path data() {
    return directory.resolve("data");
  }

  private String config(String engine, int port) {
    return """
    quoin.store { engine = %s, data = "%s", durability = sync }
    quoin.listeners.main.endpoint = "localhost:%d"
    """
        .formatted(engine, data(), port);
  }

  private static Kv client(int port) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("localhost:" + port)
        .timeout(Duration.ofSeconds(20))
        .build();
  }

  private void assertOneErrorLine(String output) {
    List<String> lines =
        output
            .lines()
            .filter(line -> line.contains("ERROR node: stopping: the storage device"))
            .toList();
    assertThat(lines).as("%s", output).hasSize(1);
    assertThat(lines.get(0))
        .contains(data().toString())
        .contains("may not be durable until it is restarted");
  }

  private static void assertInDoubt(Keyspace keyspace) {
    KvException failure =
        catchThrowableOfType(KvException.class, () -> keyspace.put(utf8("b"), utf8("2")));
    assertThat(failure).isNotNull();
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(failure.code()).isEqualTo(ErrorCode.IO_ERROR);
  }

  /** Injects the failure into the file layer of an in-process node. */
  @Test
  void failedSyncStopsTheNodeAndLeavesTheWriteInDoubt() throws Exception {
    int port = FreePorts.next(1);
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    NodeParts parts = TestNodes.parts(Platform.system().withFiles(files));
    NodeConfig config = NodeConfig.parse(config("mmap", port), "test", Map.of());
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new PrintStream(new ByteArrayOutputStream(), false, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            false);
    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(() -> {
          try (ServerLog log =
              ServerLog.open(LoggingConfig.DEFAULTS, System.Logger.Level.INFO, terminal.err())) {
            return new RunningNode(terminal)
                .run(Node.builder().settings(NodeSettings.of(config)).parts(parts));
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    try (Kv kv = client(port)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("1"));
      files.fail(FileOperation.SYNC);
      assertInDoubt(keyspace);
      assertThat(code.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCodes.UNAVAILABLE);
    }
    assertOneErrorLine(err.toString(UTF_8));
  }

  /** Makes the sync system calls of a child process fail, through {@code LD_PRELOAD}. */
  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  @Tag("campaign")
  void failedFsyncExitsTheProcessAndRestartKeepsEarlierWrites(String engine) throws Exception {
    Path library = failingSyncLibrary();
    Path failing = directory.resolve("failing");
    Path err = directory.resolve("err.txt");
    int port = FreePorts.next(1);
    Path file = Files.writeString(directory.resolve("node.conf"), config(engine, port));
    Map<String, String> environment =
        Map.of("LD_PRELOAD", library.toString(), "FAILING_SYNC", failing.toString());
    try (NodeProcess node = NodeProcess.serve(file, environment, err);
        Kv kv = client(port)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("1"));
      Files.createFile(failing);
      assertInDoubt(keyspace);
      assertThat(node.await(Duration.ofSeconds(60))).isEqualTo(ExitCodes.UNAVAILABLE);
    }
    assertOneErrorLine(Files.readString(err));
    Files.delete(failing);
    try (NodeProcess node = NodeProcess.serve(file, environment, err);
        Kv kv = client(port)) {
      Keyspace keyspace = kv.keyspace("k");
      assertThat(keyspace.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("1"));
      keyspace.put(utf8("c"), utf8("3"));
      assertThat(node.stop()).isEqualTo(143);
    }
  }

  private Path failingSyncLibrary() throws IOException, InterruptedException {
    Path compiler = Path.of("/usr/bin/cc");
    assumeTrue(Files.isExecutable(compiler), "no C compiler to make syncs fail with");
    Path source = directory.resolve("failing-sync.c");
    try (InputStream in = FailedDeviceTest.class.getResourceAsStream("failing-sync.c")) {
      Files.copy(in, source);
    }
    Path library = directory.resolve("failing-sync.so");
    Path log = directory.resolve("cc.log");
    int code =
        new ProcessBuilder(
                compiler.toString(),
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                source.toString(),
                "-ldl")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();
    if (code != 0) {
      System.err.print(Files.readString(log));
    }
    assumeTrue(code == 0, "the C compiler makes no libraries here");
    return library;
  }
}
