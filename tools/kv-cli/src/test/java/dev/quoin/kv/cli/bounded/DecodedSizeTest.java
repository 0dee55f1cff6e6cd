package dev.quoin.kv.cli.bounded;

import static dev.quoin.kv.cli.bounded.RawGrpc.field;
import static dev.quoin.kv.cli.bounded.RawGrpc.repeat;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Sends requests that are much larger decoded than encoded to a node with 256 MiB of heap, in each
 * protocol. The node rejects what it cannot hold, accepts the largest ordinary requests, and keeps
 * running.
 */
@Tag("integration")
@Execution(ExecutionMode.SAME_THREAD)
final class DecodedSizeTest {
  private static final int MAX_VALUE_BYTES = 16 << 20;
  private static final String TOO_MANY_KEYS = "keys, which is the limit for this node's heap";
  private static final String NO_MEMORY = "the node has no memory for this call";

  private final int port = FreePorts.next(3);
  private final int grpcPort = port + 1;
  private final int httpPort = port + 2;
  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private NodeProcess node;

  @BeforeEach
  void startNode(@TempDir Path directory) throws Exception {
    String settings =
        """
        quoin.store { data = "%s", value-limit = 16MiB }
        quoin.listeners.main.endpoint = "127.0.0.1:%s"
        quoin.listeners.grpc { transport = grpc, endpoint = "127.0.0.1:%s" }
        quoin.listeners.http { transport = http, endpoint = "127.0.0.1:%s" }
        """
            .formatted(directory.resolve("data"), port, grpcPort, httpPort);
    node =
        NodeProcess.serve(
            Files.writeString(directory.resolve("node.conf"), settings),
            Map.of(
                "JAVA_TOOL_OPTIONS",
                "-XX:+ExitOnOutOfMemoryError -XX:MaxDirectMemorySize=192m -XX:ActiveProcessorCount=8"),
            directory.resolve("node.log"));
    Awaits.until("the listeners", () -> IntStream.range(port, port + 3).allMatch(this::isOpen));
  }

  @AfterEach
  void nodeStillServes() throws Exception {
    try {
      for (AutoCloseable each : opened) {
        each.close();
      }
      assertThat(line("PING\r\n")).isEqualTo("+PONG");
    } finally {
      node.kill();
    }
  }

  @Test
  void gzipCallsAreChargedAsInflated() throws Exception {
    RawGrpc grpc = grpc();
    ByteString put = field(2, "key").concat(field(3, "v".repeat(1 << 20)));

    assertThat(burst(8, "Put", "gzip", put)).containsOnly("OK");
    awaitRejection(() -> burst(300, "Put", "gzip", put));
    ByteString largest = field(2, "key").concat(field(3, "v".repeat(MAX_VALUE_BYTES)));
    assertThat(grpc.call("Put", "gzip", largest)).isEqualTo("OK");
    assertThat(grpc.call("Put", "gzip", field(3, "v".repeat(21 << 20))))
        .contains(String.valueOf(20 << 20), "max-frame");
    assertThat(grpc.call("Multiplex", "gzip", field(1, field(3, "v".repeat(1 << 20)))))
        .contains("at most 262144 bytes");
  }

  @Test
  void grpcCallsAreChargedForTheirKeys() throws Exception {
    ByteString getAll = repeat(field(2, "k"), 250_000);

    assertThat(grpc().call("GetAll", "identity", getAll)).isEqualTo("OK");
    awaitRejection(() -> burst(30, "GetAll", "identity", getAll));
    assertThat(grpc().call("GetAll", "gzip", repeat(getAll, 20))).contains(TOO_MANY_KEYS);
  }

  @Test
  void largestGrpcTransactionsDoNotAddUp() throws Exception {
    ByteString put = field(1, "default").concat(field(2, "k")).concat(field(3, "v"));
    ByteString context = field(15, field(4, "t").concat(field(7, "p")).concat(field(8, "t")));
    ByteString crafted = repeat(field(2, field(2, put.concat(context))), 250_000);

    assertThat(grpc().call("Transact", "identity", repeat(field(2, field(2, put)), 250_000)))
        .isEqualTo("OK");
    assertThat(concurrently(4, () -> grpc().call("Transact", "identity", crafted)))
        .allMatch(status -> status.equals("OK") || status.startsWith("RESOURCE_EXHAUSTED"));
  }

  @Test
  void grpcDropsUnknownFieldsAndRejectsHugeStrings() throws Exception {
    ByteString unknown = repeat(field(14, "x"), 6_000_000);
    ByteString write = field(1, field(1, "key").concat(unknown));

    assertThat(grpc().call("Batch", "identity", field(2, write))).isEqualTo("OK");
    assertThat(grpc().call("Get", "identity", field(1, hugeText())))
        .contains("a string of more than 1048576 bytes");
    for (String compression : List.of("identity", "gzip")) {
      String check = "grpc.health.v1.Health/Check";
      assertThat(grpc().call(check, compression, unknown)).isNotEqualTo("OK");
      assertThat(grpc().call(check, compression, field(14, "x"))).isEqualTo("OK");
    }
  }

  @Test
  void httpTransactionHasALimitOnKeys() throws Exception {
    String tooMany = increments(600_000);
    String largest = increments(250_000);

    assertThat(post("/v1/transactions", tooMany)).contains(" 413 ", TOO_MANY_KEYS);
    assertThat(post("/v1/transactions", largest)).startsWith("HTTP/1.1 200 ");
    assertThat(concurrently(2, () -> post("/v1/transactions", tooMany)))
        .allMatch(response -> response.contains(TOO_MANY_KEYS) || response.contains("OVERLOADED"));
  }

  @Test
  void largestHttpTransactionsDoNotAddUp() throws Exception {
    String largest = increments(250_000);

    assertThat(concurrently(4, () -> post("/v1/transactions", largest)))
        .anyMatch(response -> response.startsWith("HTTP/1.1 200 "))
        .allMatch(
            response -> response.startsWith("HTTP/1.1 200 ") || response.contains("OVERLOADED"));
  }

  @Test
  void largestHttpBatchesDoNotAddUp() throws Exception {
    String deletes = String.join(",", Collections.nCopies(500_000, "{\"delete\":{\"key\":\"k\"}}"));
    String batch = "{\"writes\":[" + deletes + "]}";

    assertThat(concurrently(3, () -> post("/v1/keyspaces/default/batch", batch)))
        .anyMatch(response -> response.startsWith("HTTP/1.1 204 "));
  }

  @Test
  void largestNativeBatchesDoNotAddUp() throws Exception {
    ByteString puts = repeat(ByteString.fromHex("01016b0176"), 500_000);
    ByteString batch = ByteString.copyFromUtf8("\7default").concat(varint(500_000)).concat(puts);

    assertThat(concurrently(8, () -> frame(10, batch))).anyMatch(reply -> reply.startsWith("\2"));
  }

  @Test
  void httpRequestHasALimitOnHeaders() throws Exception {
    IntFunction<String> get =
        headers -> "GET /v1/keyspaces HTTP/1.1\r\nHost: localhost\r\n" + "a:b\r\n".repeat(headers);

    assertThat(http(get.apply(254) + "\r\n" + get.apply(254) + "Connection: close\r\n\r\n"))
        .containsPattern("(?s)^HTTP/1.1 200 .*HTTP/1.1 200 ");
    assertThat(http(get.apply(4_000))).contains(" 431 ", "256 fields");
  }

  @Test
  void jsonValuesAreNotDecodedToCharacters() throws Exception {
    // One character beyond Latin-1 doubles the size of a Java string.
    String largest = "\\n".repeat(1 << 20) + "x".repeat(MAX_VALUE_BYTES - (1 << 20) - 3) + "€";
    String binary = Base64.getEncoder().encodeToString(new byte[14 << 20]);
    String tooLarge = set('"' + hugeText() + '"');

    assertThat(line(set('"' + largest + '"'))).startsWith("{\"Ok\"");
    assertThat(line("STRLEN key\r\n")).isEqualTo(":" + MAX_VALUE_BYTES);
    assertThat(line(set("{\"base64\":\"" + binary + "\"}"))).startsWith("{\"Ok\"");
    for (int round = 0; round < 3; round++) {
      assertThat(concurrently(2, () -> line(tooLarge)))
          .allMatch(reply -> reply.contains(String.valueOf(MAX_VALUE_BYTES)));
    }
  }

  @Test
  void otherJsonTokensHaveLimits() throws Exception {
    String huge = hugeText();

    assertThat(line("{\"Get\":{\"keyspace\":\"" + huge + "\"}}\n")).contains("65536");
    assertThat(line("{\"Incr\":{\"by\":" + "1".repeat(19 << 20) + "}}\n")).contains("maximum");
    assertThat(line("{\"Login\":{\"name\":\"" + huge + "\"}}\n")).contains("16384");
    assertThat(line("{\"" + "n".repeat(40_000) + "\":1}\n")).contains("256");
    assertThat(line("{\"Get\":" + "[".repeat(1 << 20) + "\n")).contains("nesting depth");
  }

  @Test
  void nativeRangesCountAsKeys() throws Exception {
    int ranges = 6_000_000;
    ByteString name = ByteString.copyFromUtf8("\7default");
    ByteString fromEmptyKey = ByteString.fromHex("0100");
    ByteString revalidate = name.concat(varint(ranges)).concat(repeat(fromEmptyKey, ranges));
    ByteString open = varint(ranges).concat(repeat(varint(0).concat(fromEmptyKey), ranges));
    ByteString keys =
        name.concat(varint(500_000)).concat(repeat(ByteString.fromHex("016b"), 500_000));

    assertThat(frame(34, revalidate.concat(varint(0)))).contains(TOO_MANY_KEYS);
    assertThat(frame(30, open.concat(varint(1_000)))).contains(TOO_MANY_KEYS);
    assertThat(frame(6, keys.concat(varint(0)))).as("a response frame").startsWith("\2");
  }

  @Test
  void nativeStringsHaveALimit() throws Exception {
    ByteString name = ByteString.copyFromUtf8(hugeText());
    ByteString get = varint(name.size()).concat(name).concat(ByteString.fromHex("016b00"));

    assertThat(concurrently(2, () -> frame(5, get)))
        .allMatch(reply -> reply.contains("(expected: <= 1048576)"));
  }

  @Test
  void respKeysAreChargedWhileTheirReplyIsUnread() throws Exception {
    String key = "k".repeat(400);
    List<String> arguments = new ArrayList<>(List.of("MGET"));
    arguments.addAll(Collections.nCopies(30_000, key));
    byte[] mget = command(arguments).getBytes(UTF_8);
    assertThat(line(command(List.of("SET", key, "v".repeat(4_000))))).isEqualTo("+OK");

    List<String> replies = new ArrayList<>();
    for (int client = 0; client < 25; client++) {
      try {
        replies.add(line(send(port, mget)));
      } catch (IOException closedWhileSending) {
        replies.add("closed");
      }
    }

    assertThat(replies).startsWith("*30000").anyMatch(reply -> !reply.equals("*30000"));
  }

  @Test
  void respReleasesTheKeysOfACompletedRead() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("MGET"));
    arguments.addAll(Collections.nCopies(131_071, "k".repeat(150)));
    byte[] largest = command(arguments).getBytes(UTF_8);

    for (int client = 0; client < 4; client++) {
      Socket socket = send(port, largest);
      assertThat(line(socket)).isEqualTo("*131071");
      socket.getInputStream().skipNBytes(131_071L * "$-1\r\n".length());
    }
  }

  @Test
  void respDoesNotDecodeHugeNames() throws Exception {
    String config = command(List.of("CONFIG", "GET", hugeText()));
    String subscribe = command(List.of("PSUBSCRIBE", hugeText()));

    assertThat(concurrently(2, () -> line(config))).containsOnly("*0");
    assertThat(concurrently(2, () -> line(subscribe))).allMatch(reply -> reply.contains("65536"));
  }

  private static String hugeText() {
    return "X".repeat(19 << 20) + "€";
  }

  private static String set(String value) {
    return "{\"Set\":{\"key\":\"key\",\"value\":" + value + "}}\n";
  }

  private static String increments(int count) {
    return IntStream.range(0, count)
        .mapToObj("{\"increment\":{\"key\":\"%s\"}}"::formatted)
        .collect(Collectors.joining(",", "{\"then\":[", "]}"));
  }

  private static String command(List<String> arguments) {
    return arguments.stream()
        .map(argument -> "$" + argument.getBytes(UTF_8).length + "\r\n" + argument + "\r\n")
        .collect(Collectors.joining("", "*" + arguments.size() + "\r\n", ""));
  }

  private static ByteString varint(int value) throws IOException {
    byte[] bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(value)];
    CodedOutputStream.newInstance(bytes).writeUInt32NoTag(value);
    return ByteString.copyFrom(bytes);
  }

  /** Sends the requests of several calls, ends them all at once, and returns their statuses. */
  private List<String> burst(int calls, String method, String compression, ByteString request) {
    try (RawGrpc grpc = new RawGrpc(grpcPort)) {
      assertThat(grpc.call("Ping", "identity", ByteString.EMPTY)).isEqualTo("OK");
      List<RawGrpc.Call> started =
          IntStream.range(0, calls)
              .mapToObj(i -> grpc.start(method, compression, request))
              .toList();
      // One more round trip gives the requests time to arrive.
      var _ = grpc.call(method, compression, request);
      started.forEach(RawGrpc.Call::end);
      return started.stream().map(RawGrpc.Call::awaitStatus).toList();
    }
  }

  /** Repeats a burst until the node rejects a part of it for lack of memory. */
  private static void awaitRejection(Callable<List<String>> burst) throws Exception {
    Awaits.until(
        "a rejection",
        () -> {
          List<String> statuses = burst.call();
          assertThat(statuses)
              .allMatch(status -> status.equals("OK") || status.startsWith("RESOURCE_EXHAUSTED"));
          return statuses.stream().anyMatch(status -> status.contains(NO_MEMORY));
        });
  }

  private static List<String> concurrently(int clients, Callable<String> client) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      List<String> results = new ArrayList<>();
      for (Future<String> result : threads.invokeAll(Collections.nCopies(clients, client))) {
        results.add(result.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  private RawGrpc grpc() {
    RawGrpc grpc = new RawGrpc(grpcPort);
    opened.add(grpc);
    return grpc;
  }

  private boolean isOpen(int listener) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  private Socket send(int listener, byte[] bytes) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener);
    opened.add(socket);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(bytes);
    return socket;
  }

  /** Sends a RESP command or a JSON line, and returns the first line of the reply. */
  private String line(String request) throws IOException {
    return line(send(port, request.getBytes(UTF_8)));
  }

  private static String line(Socket socket) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next; (next = socket.getInputStream().read()) >= 0 && next != '\n'; ) {
      line.write(next);
    }
    return line.toString(UTF_8).strip();
  }

  private String post(String path, String json) throws IOException {
    return http(
        "POST %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n".formatted(path)
            + "Content-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
                .formatted(json.length(), json));
  }

  /** Returns the start of what the node sends before it closes the connection. */
  private String http(String request) throws IOException {
    byte[] response = send(httpPort, request.getBytes(UTF_8)).getInputStream().readAllBytes();
    return new String(response, 0, Math.min(2_000, response.length), UTF_8);
  }

  /** Sends a native request on a new connection, and returns the frame that answers it. */
  private String frame(int type, ByteString fields) throws IOException {
    Socket socket =
        send(port, HexFormat.of().parseHex("f5514b560d0a000d01010000000001400000010000"));
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(6);
    in.skipNBytes(in.readUnsignedShort());
    ByteString kindFlagsAndId = ByteString.fromHex("010000000001");
    ByteString request =
        kindFlagsAndId.concat(varint(60_000_000)).concat(varint(type)).concat(fields);
    socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(request.size()).array());
    socket.getOutputStream().write(request.toByteArray());
    return new String(in.readNBytes(Math.min(2_000, in.readInt())), ISO_8859_1);
  }
}
