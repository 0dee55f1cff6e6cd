package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.server.WireProtocol;
import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.netty.text.Conversation;
import dev.quoin.kv.transport.netty.text.LaterExecutor;
import dev.quoin.kv.transport.netty.text.MemoryHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** A change by what was there, while others change it too. */
final class RewriteTest {
  private static final String ADD_ONE = "INCRBYFLOAT n 1\r\n";

  private final MemoryHandler node = new MemoryHandler();
  private int conflicts;

  /** Writes the number 10 after each of the first reads. */
  private RequestHandler interfering(int times) {
    conflicts = times;
    return (context, request, responder) -> {
      node.handle(context, request, responder);
      if (request instanceof Request.Get get && conflicts-- > 0) {
        node.execute(
            new Request.Put(get.keyspace(), get.key(), Bytes.utf8("10"), PutOptions.ALWAYS));
      }
    };
  }

  private static Conversation with(RequestHandler handler) {
    return new Conversation(
        new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT), handler);
  }

  @Test
  void aChangeThatLostIsMadeAgain() {
    try (Conversation client = with(interfering(3))) {
      assertThat(client.ask(ADD_ONE + "GET n\r\n")).isEqualTo("$2\r\n11\r\n".repeat(2));
      conflicts = 2;
      assertThat(client.ask("SET n x GET\r\n")).isEqualTo("$2\r\n10\r\n");
      conflicts = 1;
      assertThat(client.ask("SET m x NX GET\r\n")).isEqualTo("$2\r\n10\r\n");
    }
  }

  @Test
  void aChangeThatAlwaysLosesEndsWithItsTime() {
    WireProtocol hurried = new RespProtocol(Platform.system(), Duration.ofMillis(50));
    try (Conversation client = new Conversation(hurried, interfering(Integer.MAX_VALUE))) {
      assertThat(client.ask(ADD_ONE + "PING\r\n"))
          .isEqualTo(
              """
              -TIMEOUT the command timed out because other clients kept changing the key\r
              +PONG\r
              """);
    }
  }

  /** Runs what waits until all is answered, and returns what each client hears. */
  private static List<String> hear(LaterExecutor later, List<Conversation> clients) {
    String[] heard = new String[clients.size()];
    Arrays.fill(heard, "");
    while (later.waiting() > 0) {
      later.runOne();
      for (int i = 0; i < heard.length; i++) {
        heard[i] += clients.get(i).hear();
      }
    }
    return List.of(heard);
  }

  private static String bulk(int digit) {
    return "$1\r\n" + digit + "\r\n";
  }

  private List<Conversation> together(RequestHandler handler, String... commands) {
    WireProtocol shared = new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
    List<Conversation> clients = new ArrayList<>();
    for (String command : commands) {
      clients.add(new Conversation(shared, handler).say(command + "\r\n"));
    }
    return clients;
  }

  @Test
  void whoWaitsForTheSameKeyIsServedTogether() {
    LaterExecutor later = new LaterExecutor();
    MemoryHandler slow = new MemoryHandler(later);
    List<Conversation> clients =
        together(
            slow,
            "INCRBYFLOAT n 1",
            "INCRBYFLOAT n 1",
            "SET n 7 GET",
            "INCRBYFLOAT n 1",
            "INCRBYFLOAT m 1",
            "SET n x NX GET");
    assertThat(hear(later, clients))
        .containsExactly(bulk(1), bulk(2), bulk(2), bulk(8), bulk(1), bulk(8));
    assertThat(slow.requests().stream().filter(Request::isWrite)).as("n and m").hasSize(2);
    clients.forEach(Conversation::close);
  }

  @Test
  void whoWaitsToCountIsCountedTogether() {
    LaterExecutor later = new LaterExecutor();
    MemoryHandler slow = new MemoryHandler(later);
    List<Conversation> clients =
        together(slow, "INCR n", "INCR n", "INCRBY n 5", "INCR n", "APPEND m a", "APPEND m bc");
    assertThat(hear(later, clients))
        .containsExactly(":1\r\n", ":2\r\n", ":7\r\n", ":8\r\n", ":1\r\n", ":3\r\n");
    assertThat(slow.requests()).as("the first, and the rest").hasSize(4);
    clients.forEach(Conversation::close);
  }

  @Test
  void whatIsTooMuchForOneIsNotForAll() {
    LaterExecutor later = new LaterExecutor();
    MemoryHandler slow = new MemoryHandler(later);
    String most = "INCRBY n 9223372036854775807";
    List<Conversation> clients = together(slow, "INCR n", most, "INCR n", "DECR n", most);
    String overflow = "-ERR increment or decrement would overflow\r\n";
    assertThat(hear(later, clients))
        .containsExactly(":1\r\n", overflow, ":2\r\n", ":1\r\n", overflow);
    clients.forEach(Conversation::close);
  }

  @Test
  void aPipelineIsCarriedOutTogetherAndInItsOrder() {
    LaterExecutor later = new LaterExecutor();
    MemoryHandler slow = new MemoryHandler(later);
    String commands = ADD_ONE + "SET n 7 GET\r\nINCRBYFLOAT m 1\r\n" + ADD_ONE + "GET n\r\n";
    List<Conversation> clients = together(slow, commands + "INCRBYFLOAT n 1");
    assertThat(hear(later, clients))
        .containsExactly(bulk(1).repeat(3) + bulk(8).repeat(2) + bulk(9));
    assertThat(slow.requests().stream().filter(Request::isWrite)).as("n, m, n").hasSize(3);
    clients.forEach(Conversation::close);
  }

  @Test
  void whoChangesNothingSeesWhatWasThereWhenHeAsked() {
    LaterExecutor later = new LaterExecutor();
    List<Conversation> clients =
        together(new MemoryHandler(later), "SET n 1 XX", "SET n 2 XX GET", "INCRBYFLOAT n 1");
    assertThat(hear(later, clients)).containsExactly("$-1\r\n", "$-1\r\n", bulk(1));
    clients.forEach(Conversation::close);
  }

  @Test
  void anUnknownOutcomeIsToldToAllItConcerns() {
    LaterExecutor later = new LaterExecutor();
    MemoryHandler slow = new MemoryHandler(later);
    RequestHandler forgetful =
        (context, request, responder) -> {
          if (request.isWrite()) {
            slow.execute(request);
            later.execute(
                () ->
                    responder.fail(
                        new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "lost it")));
          } else {
            slow.handle(context, request, responder);
          }
        };
    List<Conversation> clients =
        together(forgetful, "INCRBYFLOAT n 1", "INCRBYFLOAT n 1", "INCRBYFLOAT n 1");
    assertThat(hear(later, clients)).allMatch("-ERR lost it (in doubt)\r\n"::equals);
    assertThat(clients.get(0).say(ADD_ONE)).isNotNull();
    hear(later, List.of());
    assertThat(slow.execute(new Request.Get("default", Bytes.utf8("n"), ReadOptions.DEFAULT)))
        .isInstanceOfSatisfying(
            Response.Found.class,
            found -> assertThat(found.entry().value()).as("each once").isEqualTo(Bytes.utf8("4")));
    clients.forEach(Conversation::close);
  }

  /**
   * In a cluster that is being upgraded: nothing there expires, and nothing is updated in place.
   */
  @Test
  void nodesThatDoNotKnowUpdatesAreAskedForWhatTheyKnow() {
    RequestHandler older =
        (context, request, responder) -> {
          if (request.needsUpdates()) {
            responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "not yet"));
          } else {
            node.handle(context, request, responder);
          }
        };
    try (Conversation client = with(older)) {
      assertThat(client.ask("INCR n\r\nINCRBY n 4\r\nAPPEND n 0\r\n" + ADD_ONE))
          .isEqualTo(":1\r\n:5\r\n:2\r\n$2\r\n51\r\n");
      assertThat(client.ask("COPY n m\r\nRENAME m o\r\nGET o\r\nEXPIRE o 5\r\n"))
          .isEqualTo(":1\r\n+OK\r\n$2\r\n51\r\n-ERR not yet\r\n");
    }
  }

  @Test
  void whatIsChangedKeepsItsExpiry() {
    try (Conversation client = with(interfering(0))) {
      String changes =
          "INCRBYFLOAT n 1\r\nSETRANGE n 0 7\r\nSETBIT n 7 1\r\nAPPEND n 1\r\nINCR n\r\n";
      client.ask("SET n 1 EX 100\r\n" + changes);
      assertThat(client.ask("TTL n\r\nGETSET n 1\r\nTTL n\r\n"))
          .isEqualTo(":100\r\n$2\r\n72\r\n:-1\r\n");
    }
  }

  @Test
  void manyCountUpOneKeyOnManyThreads() throws Exception {
    int threads = 4;
    int each = 200;
    ExecutorService pool = Executors.newFixedThreadPool(4);
    WireProtocol shared = new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
    MemoryHandler handler = new MemoryHandler(pool);
    Set<String> answers = ConcurrentHashMap.newKeySet();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread client =
          new Thread(
              () -> {
                try (Conversation conversation = new Conversation(shared, handler)) {
                  for (int n = 0; n < each; n++) {
                    String answer = conversation.ask(ADD_ONE);
                    while (answer.isEmpty()) {
                      LockSupport.parkNanos(10_000);
                      answer = conversation.hear();
                    }
                    answers.add(answer);
                  }
                }
              });
      clients.add(client);
      client.start();
    }
    for (Thread client : clients) {
      client.join();
    }
    pool.shutdown();
    assertThat(answers).hasSize(threads * each).contains("$3\r\n" + threads * each + "\r\n");
  }
}
