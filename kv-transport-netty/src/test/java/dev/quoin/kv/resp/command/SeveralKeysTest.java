package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.netty.text.Conversation;
import dev.quoin.kv.transport.netty.text.LaterExecutor;
import dev.quoin.kv.transport.netty.text.MemoryHandler;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that take several steps on several keys, and those behind them in a pipeline. */
final class SeveralKeysTest {
  /** More than any of the commands here takes. */
  private static final int MAX_STEPS = 8;

  private static final Bytes A = Bytes.utf8("a");

  private final LaterExecutor later = new LaterExecutor();

  private static Conversation with(RequestHandler handler) {
    return new Conversation(
        new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT), handler);
  }

  /** Carries out so many requests, or as many as there are. */
  private void run(Conversation client, int most) {
    for (int i = 0; i < most && later.waiting() > 0; i++) {
      later.runOne();
      client.channel().runPendingTasks();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RENAME a b, GET b, +OK|$1|1|",
    "RENAME a b, GET a, +OK|$-1|",
    "RENAME a b, SET b 2;GET b, +OK|+OK|$1|2|",
    "RENAMENX a b, GET b, :1|$1|1|",
    "RENAMENX a b, SET a 2;GET a, :1|+OK|$1|2|",
    "COPY a b, GET b, :1|$1|1|",
    "COPY a b, SET b 2;GET b, :1|+OK|$1|2|",
    "MSETNX x 1 y 2, SET y 3;GET y, :1|+OK|$1|3|",
    "MSETNX x 1 y 2 z 3, GET z, :1|$1|3|",
    "MSETNX 0 1 1 1 a 2, GET 0, :0|$-1|",
    "GETDEL a;GETDEL c, GET c, $1|1|$1|3|$-1|",
    "CLIENT REPLY SKIP;RENAME a b, GET b, $1|1|"
  })
  void whatFollowsSeesAllOfThem(String commands, String next, String replies) {
    for (int steps = 0; steps <= MAX_STEPS; steps++) {
      try (Conversation client = with(new MemoryHandler(later))) {
        client.say("MSET a 1 c 3\r\n");
        run(client, 1);
        client.hear();
        // What is said while this one is owed an answer is read together.
        client.say("GET -\r\n");
        client.say(commands.replace(";", "\r\n") + "\r\n");
        run(client, steps);
        client.say(next.replace(";", "\r\n") + "\r\n");
        run(client, Integer.MAX_VALUE);
        assertThat(client.hear().replace("\r\n", "|"))
            .as("the next one came after %s requests", steps)
            .isEqualTo("$-1|" + replies);
      }
    }
  }

  /** Has somebody else do something to a key just before it is asked when that expires, once. */
  private static Conversation interrupted(Request other) {
    MemoryHandler node = new MemoryHandler();
    AtomicBoolean isDone = new AtomicBoolean();
    return with(
        (context, request, responder) -> {
          if (request instanceof Request.GetExpiry && !isDone.getAndSet(true)) {
            node.execute(other);
          }
          node.handle(context, request, responder);
        });
  }

  @ParameterizedTest
  @CsvSource({"COPY a b, :0", "RENAME a b, -ERR no such key", "RENAMENX a b, -ERR no such key"})
  void whatExpiresWhileItIsReadIsNotThere(String command, String reply) {
    Expiry past = Expiry.at(Instant.ofEpochMilli(1));
    try (Conversation client =
        interrupted(new Request.Update("default", A, new Edit.Expire(past, Edit.When.ALWAYS)))) {
      assertThat(client.ask("SET a 1 EX 100\r\n" + command + "\r\nEXISTS a b\r\n"))
          .isEqualTo("+OK\r\n" + reply + "\r\n:0\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"COPY a b, :1", "RENAME a b, +OK", "RENAMENX a b, :1"})
  void aValueDoesNotGetTheExpiryOfAnother(String command, String reply) {
    try (Conversation client =
        interrupted(new Request.Put("default", A, Bytes.utf8("2"), PutOptions.ALWAYS))) {
      assertThat(client.ask("SET a 1 EX 100\r\n" + command + "\r\nGET b\r\nTTL b\r\n"))
          .isEqualTo("+OK\r\n" + reply + "\r\n$1\r\n2\r\n:-1\r\n");
      assertThat(client.ask("SET a 1 EX 100\r\nCOPY a c\r\nTTL c\r\n"))
          .isEqualTo("+OK\r\n:1\r\n:100\r\n");
    }
  }

  /** Clients repeat by themselves what was certainly not done. */
  @Test
  void aRenameThatCannotRemoveTheOldNameIsNotToldAsUndone() {
    MemoryHandler node = new MemoryHandler();
    try (Conversation client =
        with(
            (context, request, responder) -> {
              if (request instanceof Request.Delete) {
                responder.fail(KvException.notApplied(ErrorCode.OVERLOADED, "too much to do"));
              } else {
                withoutTransactions(node).handle(context, request, responder);
              }
            })) {
      assertThat(client.ask("SET a 1\r\nRENAMENX a b\r\nEXISTS a b\r\n"))
          .isEqualTo(
              "+OK\r\n-ERR the value may now exist under both keys: too much to do (in doubt)\r\n:2\r\n");
    }
  }

  @Test
  void anEntryThatWasChangedAndRemovedWhileItMovedHasMoved() {
    MemoryHandler node = new MemoryHandler();
    try (Conversation client =
        with(
            (context, request, responder) -> {
              if (request instanceof Request.Delete) {
                node.execute(new Request.Put("default", A, Bytes.utf8("2"), PutOptions.ALWAYS));
              }
              withoutTransactions(node).handle(context, request, responder);
              if (request instanceof Request.Delete) {
                node.execute(new Request.Delete("default", A, DeleteOptions.ALWAYS));
              }
            })) {
      assertThat(client.ask("SET a 1\r\nRENAME a b\r\nMGET a b\r\n"))
          .isEqualTo("+OK\r\n+OK\r\n*2\r\n$-1\r\n$1\r\n1\r\n");
    }
  }

  /** Stands for an eventual pool, or a cluster whose upgrade is not finished. */
  private static RequestHandler withoutTransactions(RequestHandler node) {
    return (context, request, responder) -> {
      if (request instanceof Request.Transact) {
        responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "no transactions"));
      } else {
        node.handle(context, request, responder);
      }
    };
  }

  @ParameterizedTest
  @CsvSource({"MSETNX x 1 y 2, x y, 0, 2", "RENAME a b, a b, 1, 1", "RENAMENX a b, a b, 1, 1"})
  void anotherClientNeverSeesHalfOfACommand(String command, String keys, int before, int after) {
    MemoryHandler node = new MemoryHandler();
    Set<String> seen = new TreeSet<>();
    try (Conversation observer = with(node);
        Conversation client =
            with(
                (context, request, responder) -> {
                  node.handle(context, request, responder);
                  seen.add(observer.ask("EXISTS " + keys + "\r\n").strip());
                })) {
      observer.ask("SET a 1\r\n");
      assertThat(client.ask(command + "\r\n")).isIn(":1\r\n", "+OK\r\n");
    }
    assertThat(seen).isSubsetOf(":" + before, ":" + after).contains(":" + after);
  }

  @Test
  void msetnxWithoutTransactionsTakesBackWhatItWrote() {
    try (Conversation client = with(withoutTransactions(new MemoryHandler()))) {
      assertThat(
              client.ask(
                  "SET c 0\r\nMSETNX a 1 b 2 c 3\r\nEXISTS a b\r\nMSETNX a 1 b 2\r\nEXISTS a b\r\n"))
          .isEqualTo("+OK\r\n:0\r\n:0\r\n:1\r\n:2\r\n");
    }
  }
}
