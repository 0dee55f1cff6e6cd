package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A directory on which preview 5 stops at every start opens with all acknowledged writes. */
@Tag("campaign")
@Tag("compatibility")
final class StoppedClusterTest {
  private static final String DEFAULT = Kv.DEFAULT_KEYSPACE;
  private static final Bytes LARGE = utf8("large");

  /** The calls that stop preview 5. */
  enum Cause {
    CONCURRENT_READS,
    READ_OF_MANY_SHARDS,
    EXPIRING_BATCH,
    EVENTUAL_DELETES
  }

  @TempDir Path directory;

  private final int port = FreePorts.next(2);
  private final Map<Bytes, Bytes> acknowledged = documents();

  @ParameterizedTest
  @EnumSource
  void startsWithEveryAcknowledgedWrite(Cause cause) throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("node.conf"),
            """
            quoin {
              node.name = n
              cluster { founders { n = "localhost:%d" }, shards = 6 }
              store { engine = mmap, data = "%s" }
              listeners { main { endpoint = "localhost:%d" } }
            }
            """
                .formatted(port + 1, directory.resolve("n"), port));
    Process old =
        Release.FIFTH.run(OldNode.class, directory.resolve("first.log"), config.toString());
    try {
      Path output = directory.resolve("load.log");
      Process load = Release.FIFTH.run(StoppedClusterTest.class, output, "" + port, cause.name());
      assertThat(load.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      old.destroyForcibly().waitFor();
    }

    Path log = directory.resolve("second.log");
    old = Release.FIFTH.run(OldNode.class, log, config.toString());
    try {
      Awaits.until("preview 5 fails again", () -> contentOf(log).contains("bytes (expected: <= "));
    } finally {
      old.destroyForcibly().waitFor();
    }

    for (int start = 0; start < 2; start++) {
      try (Node node = Node.start(NodeConfig.read(config, Map.of()));
          KvClient kv = connect(port)) {
        assertThat(Release.contents(kv.keyspace(DEFAULT))).isEqualTo(acknowledged);
        assertThat(Release.contents(kv.keyspace("eventual"))).containsOnlyKeys(LARGE);
        assertThat(kv.keyspace("single").count(KeyRange.all()))
            .isEqualTo(cause == Cause.EXPIRING_BATCH ? 23_000 : 0);
        kv.keyspace(DEFAULT).put(utf8("after-" + start), LARGE);
        acknowledged.put(utf8("after-" + start), LARGE);
        assertThat(node.deviceFailure().toCompletableFuture()).isNotDone();
      }
    }
  }

  /**
   * Fills and stops a node, on the jars of preview 5.
   *
   * @param arguments the port and the cause
   */
  public static void main(String[] arguments) {
    try (KvClient kv = connect(Integer.parseInt(arguments[0]))) {
      fill(kv);
      provoke(Cause.valueOf(arguments[1]), kv);
    }
    System.exit(0);
  }

  private static Map<Bytes, Bytes> documents() {
    Map<Bytes, Bytes> documents = new TreeMap<>(Map.of(LARGE, utf8("x".repeat(200_000))));
    for (int i = 0; i < 110; i++) {
      documents.put(utf8("document/" + i), utf8("x".repeat(10_000)));
    }
    return documents;
  }

  private static void fill(KvClient kv) {
    documents().forEach((key, value) -> kv.keyspace(DEFAULT).put(key, value));
    kv.admin().createKeyspace("single", "default", RouteRule.single());
    kv.admin().createPool("loose", PoolMode.EVENTUAL, 1, "");
    kv.admin().createKeyspace("eventual", "loose", RouteRule.single());
    kv.keyspace("eventual").put(LARGE, LARGE);
  }

  private static void provoke(Cause cause, KvClient kv) {
    TransactionRequest.Builder reads = TransactionRequest.builder();
    Batch.Builder batch = Batch.builder();
    Stream<Bytes> longKeys = IntStream.range(0, 23_000).mapToObj(i -> utf8("%480s".formatted(i)));
    switch (cause) {
      case CONCURRENT_READS -> {
        ExecutorService callers = Executors.newCachedThreadPool();
        TransactionRequest read = reads.then(Operation.get(DEFAULT, LARGE)).build();
        assertThatThrownBy(
                () -> {
                  for (int round = 0; round < 20; round++) {
                    Stream.generate(
                            () -> CompletableFuture.supplyAsync(() -> kv.transact(read), callers))
                        .limit(200)
                        .toList()
                        .forEach(CompletableFuture::join);
                  }
                })
            .hasCauseInstanceOf(KvException.class);
        callers.shutdownNow();
      }
      case READ_OF_MANY_SHARDS -> {
        IntStream.range(0, 110)
            .forEach(i -> reads.then(Operation.get(DEFAULT, utf8("document/" + i))));
        assertThat(kv.transact(reads.build()).entries()).hasSize(110);
      }
      case EXPIRING_BATCH -> {
        longKeys.forEach(key -> batch.put(key, Bytes.EMPTY, Expiry.after(Duration.ofDays(1))));
        assertThatThrownBy(() -> kv.keyspace("single").batch(batch.build()))
            .isInstanceOf(KvException.class);
      }
      case EVENTUAL_DELETES -> {
        longKeys.forEach(batch::delete);
        assertThatThrownBy(() -> kv.keyspace("eventual").batch(batch.build()))
            .isInstanceOf(KvException.class);
      }
    }
  }

  private static String contentOf(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static KvClient connect(int port) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("localhost:" + port)
        .timeout(Duration.ofSeconds(15))
        .build();
  }
}
