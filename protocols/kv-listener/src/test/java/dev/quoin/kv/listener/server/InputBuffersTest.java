package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.internal.TestJvm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class InputBuffersTest {
  @ParameterizedTest
  @CsvSource({"40, 1000000", "70, 540000", "4, 9000000", "2000, 17000"})
  void incompleteCommandsOfThreeListenersLeaveDirectMemory(int connections, int commandBytes)
      throws Exception {
    List<String> flags = List.of("-Xmx256m", "-XX:MaxDirectMemorySize=64m");

    assertThat(new TestJvm(flags, Uploads.class, connections, commandBytes).run(0).lines())
        .contains("intact: " + 3 * connections);
  }

  /** Fills the budgets of three listeners with commands that all grow at the same time. */
  static final class Uploads {
    private static final int READ_BYTES = 64 << 10;
    private static int intact;

    private Uploads() {}

    public static void main(String[] arguments) {
      int commandBytes = Integer.parseInt(arguments[1]);
      List<EmbeddedChannel> channels = new ArrayList<>();
      for (int listener = 0; listener < 3; listener++) {
        ListenOptions options = ListenOptions.at(new Endpoint("127.0.0.1", 0));
        ListenerContext shared =
            new ListenerContext(
                (context, request, responder) -> {},
                options,
                Platform.system().clock(),
                "default",
                MemoryBudget.of(0, options.maxFrameBytes()));
        for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
          channels.add(connect(shared, commandBytes));
        }
      }
      for (int sent = 0; sent < commandBytes - 1; sent += READ_BYTES) {
        for (EmbeddedChannel channel : channels) {
          send(channel, sent, Math.min(commandBytes - 1, sent + READ_BYTES));
        }
      }
      var _ = ByteBuffer.allocateDirect(8 << 20);
      channels.forEach(channel -> send(channel, commandBytes - 1, commandBytes));
      System.out.println("intact: " + intact);
    }

    private static EmbeddedChannel connect(ListenerContext shared, int commandBytes) {
      EmbeddedChannel channel = new EmbeddedChannel();
      channel.config().setAllocator(ByteBufAllocator.DEFAULT);
      channel
          .pipeline()
          .addLast(
              new TextConnection(
                  (in, hasEnded) -> {
                    if (in.readableBytes() == commandBytes) {
                      check(in);
                    }
                    return null;
                  },
                  new ConnectionContext(channel, shared),
                  TextConnection.REQUEST_TIMEOUT));
      return channel;
    }

    private static void send(EmbeddedChannel channel, int from, int to) {
      ByteBuf read = channel.alloc().ioBuffer(READ_BYTES);
      for (int i = from; i < to; i++) {
        read.writeByte(i % 251);
      }
      channel.writeInbound(read);
    }

    private static void check(ByteBuf command) {
      boolean isIntact = true;
      for (int i = 0; command.isReadable(); i++) {
        isIntact &= command.readUnsignedByte() == i % 251;
      }
      intact += isIntact ? 1 : 0;
    }
  }
}
