package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;

/** Each node of a cluster is stopped while an import and a slow scan are using it. */
@Tag("integration")
final class RollingRestartTest {
  private static final String HOST = "127.0.0.1";
  private static final int NODES = 3;
  private static final int PAGES = 60;
  private static final MethodDescriptor<ScanRequest, ScanResponse> SCAN =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(ScanRequest.getDefaultInstance()),
              ProtoUtils.marshaller(ScanResponse.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName("quoin.kv.v1.Kv/Scan")
          .build();

  /** Each node has three ports: for Netty's clients, for gRPC, and for its peers. */
  private final int firstPort = FreePorts.next(3 * NODES);

  private final Map<Integer, NodeProcess> nodes = new ConcurrentHashMap<>();
  private final List<CompletableFuture<?>> loads = new ArrayList<>();
  private volatile boolean isOver;
  @TempDir Path directory;

  @AfterEach
  void close() {
    isOver = true;
    nodes.values().forEach(NodeProcess::close);
  }

  @Test
  @SuppressWarnings("deprecation") // JedisCluster is what applications use.
  void noCallOfAClientThatFollowsTheShardMapFails() throws Exception {
    IntStream.range(0, NODES)
        .mapToObj(node -> inThread(() -> start(node)))
        .toList()
        .forEach(CompletableFuture::join);
    String[] endpoints =
        IntStream.range(0, NODES).mapToObj(node -> HOST + ":" + port(node)).toArray(String[]::new);
    try (KvClient kv =
        KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build()) {
      awaitLeaderOnEachNode(kv);
      Keyspace export = kv.keyspace("export");
      IntStream.range(0, PAGES)
          .forEach(i -> export.put(utf8("page" + i), utf8("x".repeat(500_000))));
      try (JedisCluster jedis = new JedisCluster(new HostAndPort(HOST, port(0)))) {
        AtomicLong redisCalls =
            repeat(i -> {
              jedis.set("redis" + i % 100, "" + i);
              assertThat(jedis.get("redis" + i % 100)).isEqualTo("" + i);
            });
        Keyspace counters = kv.keyspace(Kv.DEFAULT_KEYSPACE);
        AtomicLong nativeCalls =
            repeat(i ->
                assertThat(counters.increment(utf8("native" + i % 100), 1)).isEqualTo(i / 100 + 1));

        for (int node = 0; node < NODES; node++) {
          restartBesideSlowClients(node);
          awaitLeaderOnEachNode(kv);
          awaitProgress(redisCalls);
          awaitProgress(nativeCalls);
        }

        isOver = true;
        loads.forEach(CompletableFuture::join);
      }
    }
  }

  private void restartBesideSlowClients(int node) throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(HOST, port(node) + 1, InsecureChannelCredentials.create())
            .build();
    try (Socket importer = new Socket(InetAddress.getLoopbackAddress(), port(node))) {
      CompletableFuture<?> importing = inThread(() -> importRows(importer));
      Iterator<ScanResponse> pages =
          ClientCalls.blockingServerStreamingCall(
              channel,
              SCAN,
              CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES),
              ScanRequest.newBuilder().setKeyspace("export").setPageBytes(1).build());
      pages.next();
      CompletableFuture<?> scanning = inThread(() -> readSlowly(pages));

      assertThat(nodes.get(node).stop()).isEqualTo(143);

      CompletableFuture.allOf(importing, scanning).join();
    } finally {
      channel.shutdownNow();
    }
    start(node);
  }

  /** Sends rows without reading the replies, as Jedis does, until the node has stopped. */
  private static void importRows(Socket socket) {
    try {
      for (int row = 0; ; row++) {
        socket.getOutputStream().write(("SET row" + row + " 1\r\n").getBytes(US_ASCII));
        LockSupport.parkNanos(2_000_000);
      }
    } catch (IOException expected) {
      // The node has stopped.
    }
  }

  /** Keeps the stopping node busy for longer than JedisCluster retries a call. */
  private static void readSlowly(Iterator<ScanResponse> pages) {
    try {
      pages.forEachRemaining(page -> LockSupport.parkNanos(200_000_000));
    } catch (StatusRuntimeException expected) {
      // The node has stopped.
    }
  }

  private AtomicLong repeat(LongConsumer call) {
    AtomicLong calls = new AtomicLong();
    loads.add(
        inThread(() -> {
          while (!isOver) {
            call.accept(calls.getAndIncrement());
            LockSupport.parkNanos(2_000_000);
          }
        }));
    return calls;
  }

  private void awaitProgress(AtomicLong calls) throws Exception {
    long wanted = calls.get() + 100;
    Awaits.until(
        "a client makes progress",
        () -> {
          loads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
          return calls.get() >= wanted;
        });
  }

  private static void awaitLeaderOnEachNode(KvClient kv) throws Exception {
    Awaits.until(
        "each node leads a shard",
        () -> {
          try {
            return kv.admin().map().pools().values().stream()
                    .flatMap(pool -> pool.shards().stream())
                    .filter(shard -> shard.leader() != null)
                    .map(shard -> shard.leader())
                    .distinct()
                    .count()
                == NODES;
          } catch (KvException notYet) {
            return false;
          }
        });
  }

  private int port(int node) {
    return firstPort + 3 * node;
  }

  private void start(int node) {
    String founders =
        IntStream.range(0, NODES)
            .mapToObj(i -> "n%d = \"%s:%d\"".formatted(i, HOST, port(i) + 2))
            .collect(Collectors.joining(", "));
    String config =
        """
        quoin.node.name = n%d
        quoin.store { engine = mmap, data = "%s" }
        quoin.listeners.main.endpoint = "%s:%d"
        quoin.listeners.grpc { transport = grpc, endpoint = "%s:%d" }
        quoin.cluster { founders { %s }, shards = 3 }
        """
            .formatted(
                node,
                directory.resolve("n" + node),
                HOST,
                port(node),
                HOST,
                port(node) + 1,
                founders);
    try {
      Path file = Files.writeString(directory.resolve(node + ".conf"), config);
      nodes.put(node, NodeProcess.serve(file, Map.of(), directory.resolve(node + ".err")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompletableFuture<?> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, body -> new Thread(body).start());
  }
}
