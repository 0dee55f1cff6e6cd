package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.internal.FakeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a final record with the size of an alert waits. No time passes in these tests. */
final class TlsHalfCloseTest {
  private static final int HEADER_BYTES = 5;
  private static final int VALUE_BYTES = 9_000;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ConnectionContext context =
      new ConnectionContext(
          channel,
          new ListenerContext(
              (until, request, responder) -> {},
              ListenOptions.at(new Endpoint("localhost", 0)),
              new FakeClock(),
              "default",
              new MemoryBudget(1 << 20)));

  @BeforeEach
  void install() {
    channel.freezeTime();
    channel.pipeline().addLast(new TlsHalfClose(context));
  }

  private void receiveValueAndRecord(int recordBytes) {
    ByteBuf in = Unpooled.buffer().writeZero(VALUE_BYTES);
    channel.writeInbound(in.writeMedium(0x17_03_03).writeShort(recordBytes).writeZero(recordBytes));
  }

  private int passedBytes() {
    channel.runPendingTasks();
    return channel.inboundMessages().stream().mapToInt(in -> ((ByteBuf) in).readableBytes()).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {19, 35})
  void recordThatEndsALargeCommandIsPassedOnAtOnce(int recordBytes) {
    receiveValueAndRecord(recordBytes);

    assertThat(passedBytes()).isEqualTo(VALUE_BYTES + HEADER_BYTES + recordBytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {19, 35})
  void recordWaitsOnlyUntilTheEarlierCommandsAreAnswered(int recordBytes) {
    context.requestStarted(0);
    receiveValueAndRecord(recordBytes);
    assertThat(passedBytes()).isEqualTo(VALUE_BYTES);

    context.requestCompleted(0);

    assertThat(passedBytes()).isEqualTo(VALUE_BYTES + HEADER_BYTES + recordBytes);
  }
}
