package dev.quoin.kv.bench.transports;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * The entry point of a server process, which runs a node or an echo baseline. It prints its
 * endpoints to standard output. It exits when standard input is closed, so that it never outlives
 * its parent.
 */
final class ServerMain {
  /** The prefix of a line that gives a listener's name and {@code host:port}. */
  static final String LISTENS = "listens ";

  /** The line that follows the last endpoint. */
  static final String READY = "ready";

  private ServerMain() {}

  /** Runs with the arguments {@code node CONFIG} or {@code netty-echo}. */
  public static void main(String[] arguments) throws Exception {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    switch (arguments[0]) {
      case "node" -> {
        NodeConfig config = NodeConfig.read(Path.of(arguments[1]), Map.of());
        Node node = Node.start(config, NodeParts.discovered());
        node.endpoints().forEach((name, at) -> parent.println(LISTENS + name + " " + at));
        serve(parent);
        node.stop(Duration.ofSeconds(5));
      }
      case "netty-echo" -> {
        EventLoops loops = new EventLoops("echo", Runtime.getRuntime().availableProcessors());
        Channel channel = echo(loops);
        int port = ((InetSocketAddress) channel.localAddress()).getPort();
        parent.println(LISTENS + "main 127.0.0.1:" + port);
        serve(parent);
      }
      default -> throw new IllegalArgumentException("unknown server type: " + arguments[0]);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void serve(PrintStream parent) throws IOException {
    parent.println(READY);
    System.in.transferTo(OutputStream.nullOutputStream());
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
}
