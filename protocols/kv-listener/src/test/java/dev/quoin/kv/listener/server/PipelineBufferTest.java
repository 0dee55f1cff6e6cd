package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.internal.FakeClock;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when a connection reads on although its client leaves the replies unread. */
final class PipelineBufferTest {
  private static final int MIB = 1 << 20;

  private final FakeClock clock = new FakeClock();
  private final MemoryBudget memory = new MemoryBudget(80 * MIB);
  private ListenerContext listener = listener(memory);

  private ListenerContext listener(MemoryBudget budget) {
    return new ListenerContext(
        (context, request, responder) -> {},
        ListenOptions.at(new Endpoint("localhost", 0)),
        clock,
        "default",
        budget);
  }

  /** A connection whose replies are unread. */
  private final class Client {
    final EmbeddedChannel channel = new EmbeddedChannel();
    final ConnectionContext context = new ConnectionContext(channel, listener);

    Client() {
      context.memory().enableReadAhead();
      setReads(false);
    }

    void setReads(boolean reads) {
      channel.unsafe().outboundBuffer().setUserDefinedWritability(1, reads);
      context.memory().updateReading();
    }

    /** Returns whether the node reads more after this much. */
    boolean hasSent(int bytes) {
      context.memory().trackPipelined(bytes);
      channel.runPendingTasks();
      return channel.config().isAutoRead();
    }
  }

  @Test
  void oneClientMaySendThreeQuartersOfTheBudgetAndShortensNoTimeout() {
    Client jedis = new Client();

    assertThat(jedis.hasSent(59 * MIB)).isTrue();
    assertThat(jedis.hasSent(60 * MIB)).isFalse();

    assertThat(memory.isLow()).isFalse();
  }

  @Test
  void oneClientHasAFixedLimitInALargeBudget() {
    listener = listener(new MemoryBudget(1_000 * MIB));
    Client importer = new Client();

    assertThat(importer.hasSent(95 * MIB)).isTrue();
    assertThat(importer.hasSent(96 * MIB)).isFalse();
    assertThat(new Client().hasSent(95 * MIB)).isTrue();
  }

  @Test
  void clientsTogetherLeaveHalfToOthersAndShortenNoTimeout() {
    Client first = new Client();
    Client second = new Client();
    Client small = new Client();
    assertThat(first.hasSent(50 * MIB)).isTrue();
    assertThat(second.hasSent(21 * MIB)).isFalse();
    assertThat(small.hasSent(64 << 10)).isFalse();

    assertThat(memory.hasRoom(40 * MIB)).isTrue();
    assertThat(memory.hasRoom(41 * MIB)).isFalse();
    assertThat(memory.isLow()).isFalse();

    first.context.memory().release();
    assertThat(small.hasSent(64 << 10)).isTrue();
  }

  @Test
  void commandsCountAsPipelinedUntilTheyHaveRun() {
    Client jedis = new Client();
    assertThat(jedis.hasSent(50 * MIB)).isTrue();

    jedis.setReads(true);
    jedis.hasSent(45 * MIB);
    assertThat(memory.isLow()).isFalse();

    jedis.context.memory().clearInbound();
    assertThat(memory.heldBytes()).isZero();
    assertThat(memory.tryReserve(41 * MIB)).isTrue();
    assertThat(memory.isLow()).isTrue();
  }

  @Test
  void repliesThatReplaceCommandsCountLikeThem() {
    Client importer = new Client();
    var _ = importer.channel.write(Unpooled.wrappedBuffer(new byte[50 * MIB]));
    importer.context.memory().trackPipelinedReplies(50 * MIB);

    assertThat(memory.isLow()).isFalse();
    assertThat(importer.hasSent(9 * MIB)).isTrue();
    assertThat(importer.context.memory().isPipelineFull()).isFalse();
    assertThat(importer.hasSent(10 * MIB)).isFalse();
    assertThat(importer.context.memory().isPipelineFull()).isTrue();
    assertThat(importer.context.memory().describePipelineLimit()).contains(60 * MIB + " bytes");

    importer.context.memory().release();
    assertThat(memory.heldBytes()).isZero();
    assertThat(memory.pipelines().bytes()).isZero();
  }

  @Test
  void protocolWithoutReadAheadPausesAtOnce() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    new ConnectionContext(channel, listener).memory().updateReading();
    assertThat(channel.config().isAutoRead()).isFalse();
  }

  @Test
  void pipelineThatBeginsBesideStuckClientsHasAShareOfItsOwn() {
    Client early = new Client();
    assertThat(new Client().hasSent(50 * MIB)).isTrue();
    assertThat(new Client().hasSent(21 * MIB)).isFalse();
    assertThat(early.hasSent(MIB)).isFalse();
    clock.advance(Duration.ofSeconds(2));

    Client late = new Client();
    assertThat(late.hasSent(9 * MIB)).isTrue();
    assertThat(late.hasSent(10 * MIB)).isFalse();
    assertThat(early.hasSent(MIB)).isFalse();
    assertThat(new Client().hasSent(9 * MIB)).isTrue();
    assertThat(new Client().hasSent(9 * MIB)).isTrue();
    assertThat(new Client().hasSent(MIB)).as("the share is used up").isFalse();
    assertThat(memory.hasRoom(40 * MIB)).isTrue();
  }

  @Test
  void commandsThatWaitForASlowStoreAlsoLeaveHalfToOthers() {
    for (int i = 0; i < 12; i++) {
      Client writer = new Client();
      writer.setReads(true);
      assertThat(writer.hasSent(7 * MIB)).isEqualTo(i < 10);
    }
    assertThat(memory.hasRoom(40 * MIB)).isTrue();
  }
}
