package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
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

/** Tests read-modify-write commands under contention. */
final class RewriteTest {
  private static final String ADD_ONE = "INCRBYFLOAT n 1\r\n";

  private final StoreHandler node = new StoreHandler();
  private int conflicts;

  /** Returns a handler that overwrites the key with 10 after each of the first reads. */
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

  @Test
  void readModifyWriteRetriesAfterAConflict() {
    try (EmbeddedClient client = EmbeddedClient.resp(interfering(3))) {
      assertThat(client.ask(ADD_ONE + "GET n\r\n")).isEqualTo("$2\r\n11\r\n".repeat(2));
      conflicts = 2;
      assertThat(client.ask("SET n x GET\r\n")).isEqualTo("$2\r\n10\r\n");
      conflicts = 1;
      assertThat(client.ask("SET m x NX GET\r\n")).isEqualTo("$2\r\n10\r\n");
    }
  }

  @Test
  void readModifyWriteTimesOutWhenEveryAttemptConflicts() {
    WireProtocol shortTimeout = new RespProtocol(Platform.system(), Duration.ofMillis(50));
    try (EmbeddedClient client = new EmbeddedClient(shortTimeout, interfering(Integer.MAX_VALUE))) {
      assertThat(client.ask(ADD_ONE + "PING\r\n"))
          .isEqualTo(
              """
              -TIMEOUT the command timed out because other clients kept changing the key\r
              +PONG\r
              """);
    }
  }

  /** Runs all pending requests, and returns the replies that each client received. */
  private static List<String> replies(ManualExecutor executor, List<EmbeddedClient> clients) {
    String[] received = new String[clients.size()];
    Arrays.fill(received, "");
    while (executor.queued() > 0) {
      executor.runOne();
      for (int i = 0; i < received.length; i++) {
        received[i] += clients.get(i).receive();
      }
    }
    return List.of(received);
  }

  private static String bulk(int digit) {
    return "$1\r\n" + digit + "\r\n";
  }

  private List<EmbeddedClient> sendFromSeparateClients(RequestHandler handler, String... commands) {
    WireProtocol shared = new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
    List<EmbeddedClient> clients = new ArrayList<>();
    for (String command : commands) {
      clients.add(new EmbeddedClient(shared, handler).send(command + "\r\n"));
    }
    return clients;
  }

  @Test
  void concurrentRedisReadModifyWriteCommandsOnOneKeyAreMergedIntoOneWrite() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    List<EmbeddedClient> clients =
        sendFromSeparateClients(
            slow,
            "INCRBYFLOAT n 1",
            "INCRBYFLOAT n 1",
            "SET n 7 GET",
            "INCRBYFLOAT n 1",
            "INCRBYFLOAT m 1",
            "SET n x NX GET");
    assertThat(replies(executor, clients))
        .containsExactly(bulk(1), bulk(2), bulk(2), bulk(8), bulk(1), bulk(8));
    assertThat(slow.requests().stream().filter(Request::isWrite))
        .as("one write each for n and m")
        .hasSize(2);
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void queuedRedisIncrementsOrAppendsOfOneKeyAreMergedIntoOneRequest() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    List<EmbeddedClient> clients =
        sendFromSeparateClients(
            slow, "INCR n", "INCR n", "INCRBY n 5", "INCR n", "APPEND m a", "APPEND m bc");
    assertThat(replies(executor, clients))
        .containsExactly(":1\r\n", ":2\r\n", ":7\r\n", ":8\r\n", ":1\r\n", ":3\r\n");
    assertThat(slow.requests()).as("per key, the first command and then all others").hasSize(4);
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void overflowAmongMergedRedisIncrementsFailsOnlyTheOffendingCommand() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    String addMax = "INCRBY n 9223372036854775807";
    List<EmbeddedClient> clients =
        sendFromSeparateClients(slow, "INCR n", addMax, "INCR n", "DECR n", addMax);
    String overflow = "-ERR increment or decrement would overflow\r\n";
    assertThat(replies(executor, clients))
        .containsExactly(":1\r\n", overflow, ":2\r\n", ":1\r\n", overflow);
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void pipelinedReadModifyWritesAreCombinedAndKeepTheirOrder() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    String commands = ADD_ONE + "SET n 7 GET\r\nINCRBYFLOAT m 1\r\n" + ADD_ONE + "GET n\r\n";
    List<EmbeddedClient> clients = sendFromSeparateClients(slow, commands + "INCRBYFLOAT n 1");
    assertThat(replies(executor, clients))
        .containsExactly(bulk(1).repeat(3) + bulk(8).repeat(2) + bulk(9));
    assertThat(slow.requests().stream().filter(Request::isWrite))
        .as("one write of n and m, and one of n")
        .hasSize(2);
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void redisSetXxOnAMissingKeyReturnsNilEvenIfALaterQueuedCommandCreatesIt() {
    ManualExecutor executor = new ManualExecutor();
    List<EmbeddedClient> clients =
        sendFromSeparateClients(
            new StoreHandler(executor), "SET n 1 XX", "SET n 2 XX GET", "INCRBYFLOAT n 1");
    assertThat(replies(executor, clients)).containsExactly("$-1\r\n", "$-1\r\n", bulk(1));
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void mergedRedisIncrementsAllFailWithoutRetryIfTheWriteOutcomeIsUnknown() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    RequestHandler losingResponses =
        (context, request, responder) -> {
          if (request.isWrite()) {
            slow.execute(request);
            executor.execute(() ->
                responder.fail(
                    new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "lost it")));
          } else {
            slow.handle(context, request, responder);
          }
        };
    List<EmbeddedClient> clients =
        sendFromSeparateClients(
            losingResponses, "INCRBYFLOAT n 1", "INCRBYFLOAT n 1", "INCRBYFLOAT n 1");
    assertThat(replies(executor, clients)).allMatch("-ERR lost it (in doubt)\r\n"::equals);
    assertThat(clients.get(0).send(ADD_ONE)).isNotNull();
    replies(executor, List.of());
    assertThat(slow.execute(new Request.Get("default", Bytes.utf8("n"), ReadOptions.DEFAULT)))
        .isInstanceOfSatisfying(
            Response.Found.class,
            found ->
                assertThat(found.entry().value())
                    .as("each increment applied once")
                    .isEqualTo(Bytes.utf8("4")));
    clients.forEach(EmbeddedClient::close);
  }

  @Test
  void modifyingAValueKeepsItsTtlButGetsetClearsIt() {
    try (EmbeddedClient client = EmbeddedClient.resp(interfering(0))) {
      String changes =
          "INCRBYFLOAT n 1\r\nSETRANGE n 0 7\r\nSETBIT n 7 1\r\nAPPEND n 1\r\nINCR n\r\n";
      client.ask("SET n 1 EX 100\r\n" + changes);
      assertThat(client.ask("TTL n\r\nGETSET n 1\r\nTTL n\r\n"))
          .isEqualTo(":100\r\n$2\r\n72\r\n:-1\r\n");
    }
  }

  @Test
  void concurrentIncrementsFromManyThreadsLoseNoUpdate() throws Exception {
    int threads = 4;
    int each = 200;
    ExecutorService pool = Executors.newFixedThreadPool(4);
    WireProtocol shared = new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
    StoreHandler handler = new StoreHandler(pool);
    Set<String> answers = ConcurrentHashMap.newKeySet();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread thread =
          new Thread(() -> {
            try (EmbeddedClient client = new EmbeddedClient(shared, handler)) {
              for (int n = 0; n < each; n++) {
                String answer = client.ask(ADD_ONE);
                while (answer.isEmpty()) {
                  LockSupport.parkNanos(10_000);
                  answer = client.receive();
                }
                answers.add(answer);
              }
            }
          });
      clients.add(thread);
      thread.start();
    }
    for (Thread client : clients) {
      client.join();
    }
    pool.shutdown();
    assertThat(answers).hasSize(threads * each).contains("$3\r\n" + threads * each + "\r\n");
  }
}
