package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeepAliveTest {
  /** Reveals the configuration of the first accepted socket. */
  private record Probe(CompletableFuture<ChannelConfig> config) implements WireProtocol {
    @Override
    public String name() {
      return "probe";
    }

    @Override
    public Match recognise(ByteBuf firstBytes) {
      return Match.YES;
    }

    @Override
    public void install(ChannelPipeline pipeline, ConnectionContext context) {
      config.complete(pipeline.channel().config());
    }

    @Override
    public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
      return Unpooled.EMPTY_BUFFER;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void kernelProbesASilentClientAfterFiveMinutes(boolean epoll) throws Exception {
    Probe probe = new Probe(new CompletableFuture<>());
    EventLoops loops = EventLoops.open("test", 1, epoll);
    ListenerContext shared =
        new ListenerContext(
            (context, request, responder) -> {},
            ListenOptions.at(new Endpoint("127.0.0.1", 0)),
            Platform.system().clock(),
            "default",
            new MemoryBudget(1 << 20));
    try (Listener listener = new NettyServer(List.of(probe)).listen(loops, shared);
        Socket client = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port())) {
      client.getOutputStream().write('!');
      ChannelConfig config = probe.config().get(2, TimeUnit.MINUTES);

      assertThat(config.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(loops.keepAliveOptions().keySet())
          .map(config::getOption)
          .containsExactlyInAnyOrder(300, 100, 3);
    }
  }
}
