package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests error responses, and exceptions in the handler and in the client's listener. */
abstract class FailureTck extends TransportSuite {
  FailureTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void everyErrorCodeAndOutcomeReachesTheClientWithItsMessage() throws Exception {
    for (Request request : List.of(read(1), write(1), new Request.Ping())) {
      for (ErrorCode code : ErrorCode.values()) {
        for (Outcome outcome : Outcome.values()) {
          String message = "limit: -1 (expected: >= 0), " + code + " " + outcome;
          assertDelivered(request, new KvException(code, outcome, message));
        }
      }
    }
  }

  @Test
  void errorMessagesWithAnyCharactersReachTheClientUnchanged() throws Exception {
    for (String message :
        List.of("", " ", "ключ 🗝️ \u0001 %41 \"'", "two\nlines\r\n", "é".repeat(300))) {
      assertDelivered(write(1), new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, message));
    }
  }

  private void assertDelivered(Request request, KvException sent) throws Exception {
    node.handleWith((context, ignored, responder) -> responder.fail(sent));
    KvException received = call(request).failure();
    assertThat(received.code()).as("code of %s", sent).isEqualTo(sent.code());
    assertThat(received.outcome()).as("outcome of %s", sent).isEqualTo(sent.outcome());
    assertThat(received).hasMessage(sent.getMessage());
  }

  /** A transport may truncate an excessively long message. */
  @Test
  void veryLongErrorReachesTheClientWithItsCodeOutcomeAndStartOfMessage() throws Exception {
    String beginning = "key: 0x00ff ".repeat(10);
    KvException sent =
        new KvException(ErrorCode.NO_SPACE, Outcome.PARTIAL, beginning + "ß".repeat(100_000));
    node.handleWith((context, request, responder) -> responder.fail(sent));
    KvException received = call(write(1)).failure();
    assertThat(received.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(received.outcome()).isEqualTo(Outcome.PARTIAL);
    assertThat(received.getMessage()).startsWith(beginning);
    assertUsable(connection);
  }

  @Test
  void aHandlerThatThrowsFailsThatCallOnly() throws Exception {
    CallProbe before = call(read(0));
    TestNode.Arrival waiting = node.next();
    node.handleWith((context, request, responder) -> {
      throw new IllegalStateException("thrown by the test");
    });
    assertFailed(call(read(1)).failure(), ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
    assertFailed(call(write(1)).failure(), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    node.handleWith((context, request, responder) -> {
      throw new AssertionError("thrown by the test");
    });
    assertFailed(call(write(2)).failure(), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    waiting.answer(TestNode.echoOf(read(0)));
    assertThat(before.answer()).isEqualTo(TestNode.echoOf(read(0)));
    assertUsable(connection);
  }

  @Test
  void aHandlerThatThrowsAfterRespondingDoesNotFailTheCall() throws Exception {
    node.handleWith((context, request, responder) -> {
      TestNode.echo(context, request, responder);
      throw new IllegalStateException("thrown by the test");
    });
    assertThat(call(write(1)).answer()).isEqualTo(TestNode.echoOf(write(1)));
    assertUsable(connection);
  }

  @Test
  void responsesSentAfterACallHasEndedNeverReachTheClient() throws Exception {
    KvException failure = KvException.notApplied(ErrorCode.NOT_FOUND, "first failure");
    Response first = TestNode.echoOf(read(1));
    node.handleWith((context, request, responder) -> {
      responder.answer(first, true);
      responder.answer(Response.Found.NOTHING, true);
      responder.fail(failure);
      responder.answer(Response.Found.NOTHING, false);
    });
    CallProbe answered = call(read(1));
    assertThat(answered.answer()).isEqualTo(first);
    node.handleWith((context, request, responder) -> {
      responder.fail(failure);
      responder.answer(first, true);
      responder.fail(KvException.notApplied(ErrorCode.INTERNAL, "late failure"));
    });
    CallProbe failed = call(read(1));
    assertFailed(failed.failure(), ErrorCode.NOT_FOUND, Outcome.NOT_APPLIED);
    assertUsable(connection);
    roundTrips(connection);
    assertThat(answered.faults()).isEmpty();
    assertThat(failed.faults()).isEmpty();
  }

  @Test
  void anErrorResponseIsDeliveredToTheFailureCallback() throws Exception {
    node.handleWith((context, request, responder) ->
        responder.answer(
            new Response.Failed(ErrorCode.NO_SPACE, Outcome.NOT_APPLIED, "full"), true));
    KvException failure = call(write(1)).failure();
    assertFailed(failure, ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);
    assertThat(failure).hasMessage("full");
    assertUsable(connection);
  }

  @Test
  void aResponseCallbackThatThrowsAffectsOnlyItsOwnCall() throws Exception {
    AnswerListener broken =
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            throw new IllegalStateException("thrown by the test");
          }

          @Override
          public void failed(KvException failure) {
            throw new IllegalStateException("thrown by the test");
          }
        };
    CallProbe before = call(read(0));
    TestNode.Arrival waiting = node.next();
    node.echoes();
    connection.call(within(LONG), read(1), broken);
    connection.call(within(LONG), write(1), broken).cancel();
    node.handleWith((context, request, responder) ->
        responder.fail(KvException.notApplied(ErrorCode.NOT_FOUND, "gone")));
    connection.call(within(LONG), read(2), broken);
    assertFailed(call(read(3)).failure(), ErrorCode.NOT_FOUND, Outcome.NOT_APPLIED);
    waiting.answer(TestNode.echoOf(read(0)));
    assertThat(before.answer()).isEqualTo(TestNode.echoOf(read(0)));
    assertUsable(connection);
    dev.quoin.kv.tck.Awaits.until("all calls to end", () -> connection.callsUnderWay() == 0);
  }
}
