package dev.quoin.kv.transport.netty.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.tck.Awaits;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkChannelTest {
  private static final int FRAME_BYTES = 50_001;

  private final EventLoops loops = EventLoops.open("link-test", 1, false);
  private final LinkChannel channel = new LinkChannel();
  private Socket peer;

  @BeforeEach
  void connect() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ChannelFactory<LinkChannel> factory = () -> channel;
      new Bootstrap()
          .group(loops.group())
          .channelFactory(factory)
          .handler(new ChannelInboundHandlerAdapter())
          .option(ChannelOption.AUTO_READ, false)
          .connect(server.getLocalSocketAddress())
          .sync();
      peer = server.accept();
    }
    peer.setSoTimeout(20_000);
    channel.writeAndFlush(Unpooled.wrappedBuffer(frame(0))).sync();
    assertThat(read()).isEqualTo(frame(0));
  }

  @AfterEach
  void close() throws IOException {
    peer.close();
    loops.close();
  }

  private static byte[] frame(int number) {
    byte[] frame = new byte[FRAME_BYTES];
    Arrays.fill(frame, (byte) number);
    return frame;
  }

  private boolean tryWrite(int number) {
    return channel.tryWrite(buffer -> buffer.writeBytes(frame(number)));
  }

  private byte[] read() throws IOException {
    return peer.getInputStream().readNBytes(FRAME_BYTES);
  }

  @Test
  void directWriteArrivesWhileTheEventLoopIsBlocked() throws Exception {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    channel.eventLoop().execute(released::join);
    try {
      Awaits.until(() -> tryWrite(1));

      assertThat(read()).isEqualTo(frame(1));
    } finally {
      released.complete(true);
    }
  }

  @Test
  void frameThatFillsTheSocketIsCompletedBeforeLaterWrites() throws Exception {
    Awaits.until(() -> tryWrite(1));
    int next = 2;
    while (tryWrite(next)) {
      next++;
    }

    channel.writeAndFlush(Unpooled.wrappedBuffer(frame(next)), channel.voidPromise());

    for (int number = 1; number <= next; number++) {
      assertThat(read()).isEqualTo(frame(number));
    }
    Awaits.until("direct writes resume", () -> tryWrite(0));
    assertThat(read()).isEqualTo(frame(0));
  }

  @Test
  void directWriteToAResetSocketClosesTheChannel() throws Exception {
    peer.setSoLinger(true, 0);
    peer.close();

    Awaits.until(() -> {
      tryWrite(1);
      return !channel.isOpen();
    });

    assertThat(channel.closeFuture().sync().isSuccess()).isTrue();
  }
}
