package dev.quoin.kv.cli.bounded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.cli.Main;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;

/**
 * Runs every operation over a range on data four times the heap. The stores and commands are child
 * JVMs that exit at their first OutOfMemoryError, even if they would catch it.
 */
@Tag("campaign")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class LargerThanHeapTest {
  private static final int EMBEDDED_HEAP_MIB = 48;
  private static final int NODE_HEAP_MIB = 96;

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Pattern NEXT_PAGE = Pattern.compile("\"next\":\"([^\"]*)\"");

  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private static long dataBytes(int heapMib) {
    return (4L * heapMib) << 20;
  }

  @ParameterizedTest
  @CsvSource({"mmap,LARGE", "rocks,LARGE", "lmdb,LARGE", "mmap,TINY", "rocks,TINY", "lmdb,TINY"})
  void embeddedStoreStaysWithinItsHeap(String engine, Shape shape) throws Exception {
    Path data = directory.resolve("data");
    Path restored = directory.resolve("restored");
    Path backups = directory.resolve("backups");
    long bytes = dataBytes(EMBEDDED_HEAP_MIB);
    run(EmbeddedCalls.class, "fill", engine, data, shape, bytes);
    String count = kv("count", "--keyspace", "data", "--data", data);
    assertThat(dump("--data", data) + "").isEqualTo(count);
    kv("verify", "--data", data);
    kv("backup", "create", "--to", backups, "--rate", "1GiB", "--data", data);
    kv("restore", "--from", backups, "--data", restored, "--engine", engine);
    assertThat(kv("count", "--keyspace", "data", "--data", restored)).isEqualTo(count);
    run(EmbeddedCalls.class, "delete", engine, data, shape, bytes);
    run(EmbeddedCalls.class, "evict", engine, restored, shape, bytes);
  }

  @ParameterizedTest
  @CsvSource({"mmap,LARGE,8", "rocks,TINY,1"})
  void clusterOfOneNodeStaysWithinItsHeap(String engine, Shape shape, int shards) throws Exception {
    int port = FreePorts.next(3);
    Path config = directory.resolve("node.conf");
    Files.writeString(
        config,
        """
        quoin.node.name = n1
        quoin.store { data = "%1$s", engine = %2$s }
        quoin.listeners.main.endpoint = "127.0.0.1:%3$s"
        quoin.listeners.web { transport = http, endpoint = "127.0.0.1:%4$s" }
        quoin.cluster { shards = %6$s, peer.endpoint = "127.0.0.1:%5$s", founders.n1 = "127.0.0.1:%5$s" }
        """
            .formatted(directory.resolve("node"), engine, port, port + 1, port + 2, shards));
    Path log = directory.resolve("node.log");
    Process node = start(NODE_HEAP_MIB, log, Main.class, "server", "--config", config);
    try (KvClient client =
        KvClient.builder()
            .transport(NettyTransport.client())
            .endpoints("127.0.0.1:" + port)
            .timeout(Duration.ofSeconds(30))
            .build()) {
      RangeCalls.await("the node to start", () -> output(log).contains("(web)") || !node.isAlive());
      // Otherwise the client would retry until its long timeout.
      var _ = node.onExit().thenRun(client::close);
      exercise(client, shape, port);
    } finally {
      assertThat(node.isAlive()).as("the node runs:%n%s", output(log)).isTrue();
    }
  }

  private void exercise(KvClient client, Shape shape, int port) throws Exception {
    String endpoint = "127.0.0.1:" + port;
    Path backups = directory.resolve("backups");
    client.keyspace(KvClient.DEFAULT_KEYSPACE).put(shape.key(0), shape.key(0));
    String pool = client.admin().map().keyspace(KvClient.DEFAULT_KEYSPACE).pool();
    for (String keyspace : List.of("data", "expiring", "flushed", "dropped")) {
      client.admin().createKeyspace(keyspace, pool, RouteRule.prefix(Shape.ROUTE_BYTES));
    }
    RangeCalls calls = new RangeCalls(client, shape, dataBytes(NODE_HEAP_MIB));
    Instant began = Instant.now();
    int count = calls.fill("data", Expiry.NEVER);
    Duration filling = Duration.between(began, Instant.now());
    kv("pool", "split", pool, "--endpoints", endpoint);
    calls.read("data", count);
    assertThat(dump("--endpoints", endpoint)).isEqualTo(count);
    kv("backup", "create", "--to", backups, "--rate", "1GiB", "--endpoints", endpoint);
    try (Jedis redis = new Jedis("127.0.0.1", port, (int) RangeCalls.TIMEOUT.toMillis())) {
      redis.sendCommand(Protocol.Command.SELECT, "data");
      read(redis, count);
      assertThat(listOverHttp(port + 1)).isEqualTo(count);
      calls.deleteWatched("data", count);

      kv("restore", "--from", backups, "--keyspace", "data", "--endpoints", endpoint);
      assertThat(redis.dbSize()).isEqualTo(count);
      calls.evict("data");

      calls.fill("flushed", Expiry.NEVER);
      redis.sendCommand(Protocol.Command.SELECT, "flushed");
      redis.flushDB();
      assertThat(redis.dbSize()).isZero();
    }
    calls.fill("dropped", Expiry.NEVER);
    http(port + 1, "DELETE", "/v1/keyspaces/dropped");
    calls.expire(
        "expiring",
        Instant.now().plus(filling.multipliedBy(4)).plusSeconds(10),
        at -> RangeCalls.await("the expiry", () -> Instant.now().isAfter(at)));
  }

  private static void read(Jedis redis, int count) {
    assertThat(redis.dbSize()).isEqualTo(count);
    assertThat(redis.randomBinaryKey()).isNotEmpty();
    assertThat(redis.keys("*absent")).isEmpty();
    assertThat(redis.keys("????".getBytes(StandardCharsets.UTF_8))).isNotEmpty();
    try {
      assertThat(redis.keys(new byte[] {'*'})).hasSize(count);
    } catch (JedisDataException e) {
      assertThat(e).hasMessageContaining("use SCAN");
    }
    int scanned = 0;
    byte[] cursor = ScanParams.SCAN_POINTER_START_BINARY;
    for (boolean more = true; more; ) {
      var page = redis.scan(cursor, new ScanParams().count(10_000));
      scanned += page.getResult().size();
      cursor = page.getCursorAsBytes();
      more = !page.isCompleteIteration();
    }
    assertThat(scanned).isEqualTo(count);
  }

  private static int listOverHttp(int port) throws Exception {
    int count = 0;
    for (String path = "/v1/keyspaces/data/entries?limit=10000"; path != null; ) {
      String page = http(port, "GET", path);
      count += page.split("\"version\":", -1).length - 1;
      Matcher next = NEXT_PAGE.matcher(page);
      path = next.find() ? next.group(1) : null;
    }
    return count;
  }

  private static String http(int port, String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:%s%s".formatted(port, path));
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response::body).isBetween(200, 204);
    return response.body();
  }

  /** Dumps the keyspace "data", and returns the number of records. */
  private long dump(String option, Object store) throws Exception {
    Path file = directory.resolve("dump.jsonl");
    kv("dump", file, "--keyspace", "data", option, store);
    try (Stream<String> lines = Files.lines(file)) {
      return lines.count();
    } finally {
      Files.delete(file);
    }
  }

  private String kv(Object... arguments) throws Exception {
    return run(Main.class, arguments);
  }

  /** Runs a program to its end, and returns the last line of its output. */
  private String run(Class<?> main, Object... arguments) throws Exception {
    Path log = directory.resolve("command.log");
    long began = System.nanoTime();
    int code = start(EMBEDDED_HEAP_MIB, log, main, arguments).waitFor();
    String output = output(log).strip();
    System.out.printf(
        "%s took %s s: %s%n",
        arguments[0], TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began), output);
    assertThat(code).as("%s:%n%s", List.of(arguments), output).isZero();
    return output.substring(output.lastIndexOf('\n') + 1);
  }

  private Process start(int heapMib, Path log, Class<?> main, Object... arguments)
      throws IOException {
    List<String> command = NodeProcess.command();
    command.set(command.size() - 1, "-Xmx" + heapMib + "m");
    command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", main.getName()));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    processes.add(process);
    return process;
  }

  private static String output(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new AssertionError("cannot read " + log, e);
    }
  }
}
