package dev.quoin.kv.bench.transports;

import com.sun.management.GarbageCollectionNotificationInfo;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import io.grpc.Server;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * The entry point of a server process, which runs a node or an echo baseline. It prints its
 * endpoints to standard output, then answers queries from standard input. It exits when standard
 * input is closed, so that it never outlives its parent.
 */
final class ServerMain {
  /** The prefix of a line that gives a listener's name and {@code host:port}. */
  static final String LISTENS = "listens ";

  /** The line that follows the last endpoint. */
  static final String READY = "ready";

  /** The query for the heap usage in bytes after a garbage collection. */
  static final String HEAP = "heap";

  /** The query for the peak heap usage after garbage collections since the previous such query. */
  static final String PEAK = "peak";

  private ServerMain() {}

  /** Runs with the arguments {@code node CONFIG}, {@code netty-echo} or {@code grpc-echo}. */
  public static void main(String[] arguments) throws Exception {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    switch (arguments[0]) {
      case "node" -> {
        NodeConfig config = NodeConfig.read(Path.of(arguments[1]), Map.of());
        Node node = Node.start(config, NodeParts.discovered());
        node.endpoints().forEach((name, at) -> parent.println(LISTENS + name + " " + at));
        answerQueries(parent);
        node.stop(Duration.ofSeconds(5));
      }
      case "netty-echo" -> {
        EventLoops loops = new EventLoops("echo", Runtime.getRuntime().availableProcessors());
        Channel channel = echo(loops);
        int port = ((InetSocketAddress) channel.localAddress()).getPort();
        parent.println(LISTENS + "main 127.0.0.1:" + port);
        answerQueries(parent);
      }
      case "grpc-echo" -> {
        Server server = GrpcEcho.server();
        parent.println(LISTENS + "main 127.0.0.1:" + server.getPort());
        answerQueries(parent);
      }
      default -> throw new IllegalArgumentException("unknown server type: " + arguments[0]);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void answerQueries(PrintStream parent) throws IOException {
    HeapMonitor monitor = HeapMonitor.start();
    parent.println(READY);
    BufferedReader queries =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = queries.readLine(); line != null; line = queries.readLine()) {
      if (line.equals(HEAP)) {
        parent.println(heapAfterCollection());
      } else if (line.equals(PEAK)) {
        parent.println(Math.max(heapAfterCollection(), monitor.peak()));
      }
    }
  }

  private static long heapAfterCollection() {
    // Collect twice, because some unreachable objects are freed only by a second collection.
    System.gc();
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static Channel echo(EventLoops loops) {
    return new ServerBootstrap()
        .group(loops.group())
        .channel(loops.serverSocket())
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                channel.pipeline().addLast(new Echo());
              }
            })
        .bind("127.0.0.1", 0)
        .syncUninterruptibly()
        .channel();
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var _ = context.write(message, context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /**
   * Tracks the peak heap usage of this process after garbage collections. Usage before a collection
   * would only reflect the size of the young generation.
   */
  private static final class HeapMonitor {
    private final AtomicLong peak = new AtomicLong();
    private final Set<String> pools =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .collect(Collectors.toSet());

    /** Creates a monitor and subscribes it to garbage collection notifications. */
    static HeapMonitor start() {
      HeapMonitor monitor = new HeapMonitor();
      for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
        ((NotificationEmitter) collector)
            .addNotificationListener((event, nothing) -> monitor.collected(event), null, null);
      }
      return monitor;
    }

    private void collected(Notification event) {
      if (!event
          .getType()
          .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
        return;
      }
      Map<String, MemoryUsage> after =
          GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData())
              .getGcInfo()
              .getMemoryUsageAfterGc();
      long used = 0;
      for (Map.Entry<String, MemoryUsage> pool : after.entrySet()) {
        used += pools.contains(pool.getKey()) ? pool.getValue().getUsed() : 0;
      }
      peak.accumulateAndGet(used, Math::max);
    }

    /**
     * Returns and resets the peak usage. Returns 0 if no collection has run since the last call.
     */
    long peak() {
      return peak.getAndSet(0);
    }
  }
}
