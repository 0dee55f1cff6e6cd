package dev.quoin.kv.transport.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Order, back-pressure and the end of a connection, spoken in RESP. */
final class TextConnectionTest {
  private final LaterExecutor later = new LaterExecutor();
  private final MemoryHandler node = new MemoryHandler(later);

  private static RespProtocol resp() {
    return new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
  }

  private static Conversation with(RequestHandler handler) {
    return new Conversation(resp(), handler);
  }

  private void finish(Conversation conversation) {
    while (later.waiting() > 0) {
      later.runOne();
      conversation.channel().runPendingTasks();
    }
  }

  @Test
  void repliesOfOneReadLeaveTogether() {
    try (Conversation conversation = with(new MemoryHandler())) {
      conversation.say("SET a 1\r\nGET a\r\nPING\r\n");
      assertThat(conversation.channel().outboundMessages()).hasSize(1);
      assertThat(conversation.hear()).isEqualTo("+OK\r\n$1\r\n1\r\n+PONG\r\n");
    }
  }

  @Test
  void nothingIsHandedOnWhileAnAnswerIsOwed() {
    try (Conversation conversation = with(node)) {
      conversation.say("SET a 1\r\nGET a\r\nPING\r\n");
      assertThat(later.waiting()).isEqualTo(1);
      assertThat(conversation.hear()).isEmpty();
      assertThat(conversation.inFlight()).isEqualTo(1);
      finish(conversation);
      assertThat(conversation.hear()).isEqualTo("+OK\r\n$1\r\n1\r\n+PONG\r\n");
      assertThat(conversation.inFlight()).isZero();
    }
  }

  @Test
  void differentKeysTravelTogetherOnceAnswersAreSeenToComeLater() {
    try (Conversation conversation = with(node)) {
      conversation.say("GET a\r\nSET b 2\r\nGET c\r\nGET a\r\nDEL b\r\nPING\r\n");
      finish(conversation);
      assertThat(conversation.hear()).isEqualTo("$-1\r\n+OK\r\n$-1\r\n$-1\r\n:1\r\n+PONG\r\n");
      assertThat(node.requests().get(0)).isInstanceOf(Request.Get.class);
      // SET b, GET c and GET a; DEL b is of a key that has been among them.
      assertThat(((Request.Many) node.requests().get(1)).requests()).hasSize(3);
      assertThat(node.requests().get(2)).isInstanceOf(Request.Delete.class);
    }
  }

  @Test
  void writesTravelTogetherAlsoToWhoeverAnswersAtOnce() {
    List<Request> asked = new ArrayList<>();
    MemoryHandler memory = new MemoryHandler();
    try (Conversation conversation =
        with(
            (context, request, responder) -> {
              asked.add(request);
              memory.handle(context, request, responder);
            })) {
      conversation.say("SET a 1\r\nSET b 2\r\nSET a 3\r\nGET a\r\nGET b\r\n");
      assertThat(conversation.hear()).isEqualTo("+OK\r\n+OK\r\n+OK\r\n$1\r\n3\r\n$1\r\n2\r\n");
      assertThat(asked)
          .extracting(request -> request.getClass().getSimpleName())
          .containsExactly("Many", "Put", "Get", "Get");
    }
  }

  @Test
  void aCommandOfSeveralStepsTravelsWithOthersAndRepliesInItsTurn() {
    try (Conversation conversation = with(node)) {
      conversation.say("GET x\r\nINCR n\r\nSET b 2\r\nINCR n\r\nGET b\r\n");
      finish(conversation);
      assertThat(conversation.hear()).isEqualTo("$-1\r\n:1\r\n+OK\r\n:2\r\n$1\r\n2\r\n");
    }
  }

  @Test
  void aPartThatFailsFailsAlone() {
    try (Conversation conversation = with(node)) {
      conversation.say("GET x\r\nGET fail:OVERLOADED\r\nSET b 2\r\nGET fail:NO_SPACE\r\n");
      finish(conversation);
      assertThat(conversation.hear())
          .isEqualTo("$-1\r\n-BUSY as was asked for\r\n+OK\r\n-OOM as was asked for\r\n");
    }
  }

  @Test
  void whatIsSaidAfterTheEndGoesNowhere() {
    List<Responder> responders = new ArrayList<>();
    try (Conversation conversation = with((c, request, responder) -> responders.add(responder))) {
      conversation.say("GET a\r\nGET b\r\n");
      answer(responders.get(0));
      answer(responders.get(0));
      assertThat(conversation.hear()).isEqualTo("$-1\r\n");
      answer(responders.get(0));
      assertThat(conversation.hear()).isEmpty();
      answer(responders.get(1));
      assertThat(conversation.hear()).isEqualTo("$-1\r\n");
    }
  }

  private static void answer(Responder responder) {
    responder.answer(Response.Found.NOTHING, true);
  }

  @Test
  void anAnswerToAConnectionThatIsGoneIsDropped() {
    List<Responder> responders = new ArrayList<>();
    try (Conversation conversation = with((c, request, responder) -> responders.add(responder))) {
      conversation.say("GET a\r\n");
      assertThat(responders.get(0).isCancelled()).isFalse();
      conversation.channel().close();
      conversation.channel().runPendingTasks();
      assertThat(responders.get(0).isCancelled()).isTrue();
      answer(responders.get(0));
      assertThat(conversation.hear()).isEmpty();
      assertThat(conversation.inFlight()).isZero();
      assertThat(conversation.escaped()).isNull();
    }
  }

  @Test
  void aDefectOfTheHandlerIsAnError() {
    try (Conversation conversation = with(new MemoryHandler())) {
      assertThat(conversation.ask("GET throw:\r\nPING\r\n"))
          .startsWith("-ERR internal error in the node: java.lang.IllegalStateException")
          .endsWith("a defect of the handler\r\n+PONG\r\n");
      assertThat(conversation.ask("SET throw: 1\r\nPING\r\n")).endsWith("(in doubt)\r\n+PONG\r\n");
    }
  }

  @Test
  void aHalfCloseIsFollowedByWhatIsOwedAndTheEnd() {
    try (Conversation conversation = with(node)) {
      conversation.say("GET a\r\nGET b\r\nGET c").end();
      assertThat(conversation.isOpen()).isTrue();
      finish(conversation);
      assertThat(conversation.hear()).isEqualTo("$-1\r\n$-1\r\n");
      assertThat(conversation.isOpen()).isFalse();
    }
  }

  @Test
  void nothingIsBegunWhileThePeerDoesNotRead() {
    int[] asked = new int[1];
    MemoryHandler inner = new MemoryHandler();
    RequestHandler counting =
        (RequestContext context, Request request, Responder responder) -> {
          asked[0]++;
          inner.handle(context, request, responder);
        };
    try (Conversation conversation = with(counting)) {
      conversation.ask("SET a " + "x".repeat(10_000) + "\r\n");
      conversation.channel().unsafe().outboundBuffer().setUserDefinedWritability(1, false);
      asked[0] = 0;
      conversation.say("GET a\r\n".repeat(100));
      assertThat(asked[0]).isZero();
      conversation.channel().unsafe().outboundBuffer().setUserDefinedWritability(1, true);
      assertThat(conversation.hear()).hasSize(100 * ("$10000\r\n\r\n".length() + 10_000));
      assertThat(asked[0]).isEqualTo(100);
    }
  }

  @Test
  void whatIsHeldIsCountedOut() {
    try (Conversation conversation = with(node)) {
      for (int i = 0; i < 100; i++) {
        conversation.say("SET a 1\r\nGET a\r\nGET b\r\n");
        assertThat(conversation.inFlight()).isEqualTo(1);
      }
      finish(conversation);
      assertThat(conversation.hear()).hasSize(100 * "+OK\r\n$1\r\n1\r\n$-1\r\n".length());
      assertThat(conversation.inFlight()).isZero();
    }
  }

  @Test
  void pipelinedCommandsAreNotShedAndEachGetsItsOwnTimeout() {
    MemoryHandler store = new MemoryHandler();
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
    try (Conversation conversation =
        new Conversation(new RespProtocol(Platform.system(), Duration.ofMillis(1)), slow)) {
      conversation.ask("GET a\r\nGET a\r\n");
      assertThat(deadlines).hasSize(2).doesNotHaveDuplicates();
    }
    try (Conversation conversation =
        with(
            (context, request, responder) -> {
              sheddable.add(responder.isSheddable());
              store.handle(context, request, responder);
            })) {
      assertThat(conversation.ask("HSET h f v\r\n")).isEqualTo(":1\r\n");
    }
    assertThat(sheddable).containsOnly(false);
  }
}
