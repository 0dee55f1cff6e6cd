package dev.quoin.kv.resp;

import static dev.quoin.kv.resp.testing.EmbeddedClient.resp;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the ordering, back-pressure and shutdown of a {@link TextConnection}, using RESP. */
final class TextConnectionTest {
  private static final int UNREAD_BYTES = 128 << 10;

  private final ManualExecutor executor = new ManualExecutor();
  private final StoreHandler node = new StoreHandler(executor);

  private void finish(EmbeddedClient client) {
    while (executor.queued() > 0) {
      executor.runOne();
      client.channel().runPendingTasks();
    }
  }

  @Test
  void repliesToRedisCommandsFromOneSocketReadAreWrittenAsOneBuffer() {
    try (EmbeddedClient client = resp(new StoreHandler())) {
      client.send("SET a 1\r\nGET a\r\nPING\r\n");
      assertThat(client.channel().outboundMessages()).hasSize(1);
      assertThat(client.receive()).isEqualTo("+OK\r\n$1\r\n1\r\n+PONG\r\n");
    }
  }

  @Test
  void pipelinedRedisCommandIsNotDispatchedWhileAnEarlierResponseIsPending() {
    try (EmbeddedClient client = resp(node)) {
      client.send("SET a 1\r\nGET a\r\nPING\r\n");
      assertThat(executor.queued()).isEqualTo(1);
      assertThat(client.receive()).isEmpty();
      assertThat(client.inFlight()).isEqualTo(1);
      finish(client);
      assertThat(client.receive()).isEqualTo("+OK\r\n$1\r\n1\r\n+PONG\r\n");
      assertThat(client.inFlight()).isZero();
    }
  }

  @Test
  void pipelinedRedisCommandsOnDistinctKeysAreBatchedAfterAnAsyncResponse() {
    try (EmbeddedClient client = resp(node)) {
      client.send("GET a\r\nSET b 2\r\nGET c\r\nGET a\r\nDEL b\r\nPING\r\n");
      finish(client);
      assertThat(client.receive()).isEqualTo("$-1\r\n+OK\r\n$-1\r\n$-1\r\n:1\r\n+PONG\r\n");
      assertThat(node.requests().get(0)).isInstanceOf(Request.Get.class);
      // SET b, GET c and GET a. DEL b cannot join them, because its key is already in the batch.
      assertThat(((Request.Many) node.requests().get(1)).requests()).hasSize(3);
      assertThat(node.requests().get(2)).isInstanceOf(Request.Delete.class);
    }
  }

  @Test
  void writesAreBatchedEvenWhenTheHandlerRespondsSynchronously() {
    List<Request> handled = new ArrayList<>();
    StoreHandler memory = new StoreHandler();
    try (EmbeddedClient client =
        resp((context, request, responder) -> {
          handled.add(request);
          memory.handle(context, request, responder);
        })) {
      client.send("SET a 1\r\nSET b 2\r\nSET a 3\r\nGET a\r\nGET b\r\n");
      assertThat(client.receive()).isEqualTo("+OK\r\n+OK\r\n+OK\r\n$1\r\n3\r\n$1\r\n2\r\n");
      assertThat(handled)
          .extracting(request -> request.getClass().getSimpleName())
          .containsExactly("Many", "Put", "Get", "Get");
    }
  }

  @Test
  void pipelinedIncrementsAndOtherCommandsReplyInOrder() {
    try (EmbeddedClient client = resp(node)) {
      client.send("GET x\r\nINCR n\r\nSET b 2\r\nINCR n\r\nGET b\r\n");
      finish(client);
      assertThat(client.receive()).isEqualTo("$-1\r\n:1\r\n+OK\r\n:2\r\n$1\r\n2\r\n");
    }
  }

  @Test
  void failureOfOneBatchedCommandDoesNotFailTheOthers() {
    try (EmbeddedClient client = resp(node)) {
      client.send("GET x\r\nGET fail:OVERLOADED\r\nSET b 2\r\nGET fail:NO_SPACE\r\n");
      finish(client);
      assertThat(client.receive())
          .isEqualTo("$-1\r\n-BUSY injected failure\r\n+OK\r\n-OOM injected failure\r\n");
    }
  }

  @Test
  void replyWhoseBufferCannotGrowClosesTheConnectionAndSendsNoPartOfIt() {
    try (EmbeddedClient client = resp(node)) {
      client.send("SET a " + "v".repeat(10_000) + "\r\n");
      finish(client);
      assertThat(client.receive()).isEqualTo("+OK\r\n");
      client.send("GET a\r\n");
      client.channel().config().setAllocator(new ExhaustedAllocator());

      finish(client);

      assertThat(client.channel().isOpen()).isFalse();
      assertThat(client.receive()).isEmpty();
    }
  }

  @Test
  void duplicateResponsesToACompletedRequestAreIgnored() {
    List<Responder> responders = new ArrayList<>();
    try (EmbeddedClient client = resp((c, request, responder) -> responders.add(responder))) {
      client.send("GET a\r\nGET b\r\n");
      answer(responders.get(0));
      answer(responders.get(0));
      assertThat(client.receive()).isEqualTo("$-1\r\n");
      answer(responders.get(0));
      assertThat(client.receive()).isEmpty();
      answer(responders.get(1));
      assertThat(client.receive()).isEqualTo("$-1\r\n");
    }
  }

  private static void answer(Responder responder) {
    responder.answer(Response.Found.NOTHING, true);
  }

  @Test
  void responseToAClosedConnectionIsDropped() {
    List<Responder> responders = new ArrayList<>();
    try (EmbeddedClient client = resp((c, request, responder) -> responders.add(responder))) {
      client.send("GET a\r\n");
      assertThat(responders.get(0).isCancelled()).isFalse();
      var _ = client.channel().close();
      client.channel().runPendingTasks();
      assertThat(responders.get(0).isCancelled()).isTrue();
      answer(responders.get(0));
      assertThat(client.receive()).isEmpty();
      assertThat(client.inFlight()).isZero();
      assertThat(client.uncaught()).isNull();
    }
  }

  @Test
  void handlerExceptionBecomesAnInternalErrorReply() {
    try (EmbeddedClient client = resp(new StoreHandler())) {
      assertThat(client.ask("GET throw:\r\nPING\r\n"))
          .startsWith("-ERR internal error in the node: java.lang.IllegalStateException")
          .endsWith("injected bug\r\n+PONG\r\n");
      assertThat(client.ask("SET throw: 1\r\nPING\r\n")).endsWith("(in doubt)\r\n+PONG\r\n");
    }
  }

  @Test
  void halfClosedRedisConnectionGetsItsPendingRepliesBeforeTheServerClosesIt() {
    try (EmbeddedClient client = resp(node)) {
      client.send("GET a\r\nGET b\r\nGET c").halfClose();
      assertThat(client.isOpen()).isTrue();
      finish(client);
      assertThat(client.receive()).isEqualTo("$-1\r\n$-1\r\n");
      assertThat(client.isOpen()).isFalse();
    }
  }

  @Test
  void shortPipelineIsNotDispatchedWhileTheChannelIsUnwritable() {
    int[] handled = new int[1];
    StoreHandler inner = new StoreHandler();
    RequestHandler counting =
        (RequestContext context, Request request, Responder responder) -> {
          handled[0]++;
          inner.handle(context, request, responder);
        };
    try (EmbeddedClient client = resp(counting)) {
      client.ask("SET a " + "x".repeat(10_000) + "\r\n");
      var _ = client.channel().write(Unpooled.wrappedBuffer(new byte[UNREAD_BYTES]));
      handled[0] = 0;
      client.send("GET a\r\n".repeat(100));
      assertThat(handled[0]).isZero();
      client.channel().flush();
      assertThat(client.receive())
          .hasSize(UNREAD_BYTES + 100 * ("$10000\r\n\r\n".length() + 10_000));
      assertThat(handled[0]).isEqualTo(100);
    }
  }

  @Test
  void redisConnectionAnswersAllPipelinedCommandsWithOnlyOneInFlightAtATime() {
    try (EmbeddedClient client = resp(node)) {
      for (int i = 0; i < 100; i++) {
        client.send("SET a 1\r\nGET a\r\nGET b\r\n");
        assertThat(client.inFlight()).isEqualTo(1);
      }
      finish(client);
      assertThat(client.receive()).hasSize(100 * "+OK\r\n$1\r\n1\r\n$-1\r\n".length());
      assertThat(client.inFlight()).isZero();
    }
  }

  @Test
  void pipelinedCommandsAreNotShedAndEachGetsItsOwnTimeout() {
    StoreHandler store = new StoreHandler();
    Clock clock = Platform.system().clock();
    List<Boolean> sheddable = new ArrayList<>();
    List<Long> deadlines = new ArrayList<>();
    RequestHandler slow =
        (context, request, responder) -> {
          sheddable.add(responder.isSheddable());
          deadlines.add(context.deadlineNanos());
          while (context.remainingNanos(clock.nanos()) > 0) {
            Thread.onSpinWait();
          }
          store.handle(context, request, responder);
        };
    try (EmbeddedClient client =
        new EmbeddedClient(new RespProtocol(Platform.system(), Duration.ofMillis(1)), slow)) {
      client.ask("GET a\r\nGET a\r\n");
      assertThat(deadlines).hasSize(2).doesNotHaveDuplicates();
    }
    try (EmbeddedClient client =
        resp((context, request, responder) -> {
          sheddable.add(responder.isSheddable());
          store.handle(context, request, responder);
        })) {
      assertThat(client.ask("HSET h f v\r\n")).isEqualTo(":1\r\n");
    }
    assertThat(sheddable).containsOnly(false);
  }

  /** Allocates buffers that cannot grow. */
  private static final class ExhaustedAllocator extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
        @Override
        public ByteBuf capacity(int newCapacity) {
          throw new OutOfMemoryError("injected");
        }
      };
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}
