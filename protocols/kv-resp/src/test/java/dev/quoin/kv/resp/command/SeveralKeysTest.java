package dev.quoin.kv.resp.command;

import static dev.quoin.kv.resp.testing.EmbeddedClient.resp;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests multi-step commands on several keys, and their order within a pipeline. */
@Tag("extended")
final class SeveralKeysTest {
  /** More requests than any of these commands needs. */
  private static final int MAX_STEPS = 8;

  private static final Bytes A = Bytes.utf8("a");

  private static final ShardMap ONE_SHARD =
      new ShardMap(
          "cluster",
          1,
          Map.of(),
          Map.of(
              "pool", new ShardMap.Pool("pool", List.of(new ShardMap.Shard(1, List.of(), null)))),
          Map.of(
              "default",
              new ShardMap.KeyspaceRoute("default", 1, "pool", RouteRule.tag(), 480, 100)));

  private final ManualExecutor executor = new ManualExecutor();

  /** Runs at most {@code max} pending requests. */
  private void run(EmbeddedClient client, int max) {
    for (int i = 0; i < max && executor.queued() > 0; i++) {
      executor.runOne();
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
  void pipelinedCommandSeesAllEffectsOfAPrecedingMultiKeyCommand(
      String commands, String next, String replies) {
    for (int steps = 0; steps <= MAX_STEPS; steps++) {
      try (EmbeddedClient client = resp(new StoreHandler(executor))) {
        client.send("MSET a 1 c 3\r\n");
        run(client, 1);
        client.receive();
        // Commands that arrive while this reply is pending are read as one batch.
        client.send("GET -\r\n");
        client.send(commands.replace(";", "\r\n") + "\r\n");
        run(client, steps);
        client.send(next.replace(";", "\r\n") + "\r\n");
        run(client, Integer.MAX_VALUE);
        assertThat(client.receive().replace("\r\n", "|"))
            .as("next command sent after %s requests", steps)
            .isEqualTo("$-1|" + replies);
      }
    }
  }

  /** Returns a connection whose first expiry lookup is preceded by another client's request. */
  private static EmbeddedClient racingWith(Request other) {
    StoreHandler node = new StoreHandler();
    AtomicBoolean isDone = new AtomicBoolean();
    return resp((context, request, responder) -> {
      if (request instanceof Request.GetExpiry && !isDone.getAndSet(true)) {
        node.execute(other);
      }
      node.handle(context, request, responder);
    });
  }

  @ParameterizedTest
  @CsvSource({"COPY a b, :0", "RENAME a b, -ERR no such key", "RENAMENX a b, -ERR no such key"})
  void copyAndRenameTreatASourceThatExpiresMidCommandAsMissing(String command, String reply) {
    Expiry past = Expiry.at(Instant.ofEpochMilli(1));
    try (EmbeddedClient client =
        racingWith(new Request.Update("default", A, new Edit.Expire(past, Edit.When.ALWAYS)))) {
      assertThat(client.ask("SET a 1 EX 100\r\n" + command + "\r\nEXISTS a b\r\n"))
          .isEqualTo("+OK\r\n" + reply + "\r\n:0\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"COPY a b, :1", "RENAME a b, +OK", "RENAMENX a b, :1"})
  void redisCopyAndRenameDropTheOldTtlIfTheSourceIsConcurrentlyOverwritten(
      String command, String reply) {
    try (EmbeddedClient client =
        racingWith(new Request.Put("default", A, Bytes.utf8("2"), PutOptions.ALWAYS))) {
      assertThat(client.ask("SET a 1 EX 100\r\n" + command + "\r\nGET b\r\nTTL b\r\n"))
          .isEqualTo("+OK\r\n" + reply + "\r\n$1\r\n2\r\n:-1\r\n");
      assertThat(client.ask("SET a 1 EX 100\r\nCOPY a c\r\nTTL c\r\n"))
          .isEqualTo("+OK\r\n:1\r\n:100\r\n");
    }
  }

  /** Clients automatically retry a command whose error says that it was not applied. */
  @Test
  void redisRenameReportsAnUnknownOutcomeIfDeletingTheSourceKeyFails() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient client =
        resp((context, request, responder) -> {
          if (request instanceof Request.Delete) {
            responder.fail(KvException.notApplied(ErrorCode.OVERLOADED, "overloaded"));
          } else {
            withoutTransactions(node).handle(context, request, responder);
          }
        })) {
      assertThat(client.ask("SET a 1\r\nRENAMENX a b\r\nEXISTS a b\r\n"))
          .isEqualTo(
              "+OK\r\n-ERR the value may now exist under both keys: overloaded (in doubt)\r\n:2\r\n");
    }
  }

  @Test
  void renameSucceedsWhenTheSourceIsConcurrentlyOverwrittenAndDeleted() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient client =
        resp((context, request, responder) -> {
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

  /** Simulates an eventual pool, or a cluster in mid-upgrade. */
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
  void msetnxAndRenameAreAtomicForOtherClients(String command, String keys, int before, int after) {
    StoreHandler node = new StoreHandler();
    Set<String> seen = new TreeSet<>();
    try (EmbeddedClient observer = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) -> {
              node.handle(context, request, responder);
              seen.add(observer.ask("EXISTS " + keys + "\r\n").strip());
            })) {
      observer.ask("SET a 1\r\n");
      assertThat(client.ask(command + "\r\n")).isIn(":1\r\n", "+OK\r\n");
    }
    assertThat(seen).isSubsetOf(":" + before, ":" + after).contains(":" + after);
  }

  /** Another client replaces all values after each request. The larger ones exceed a response. */
  @ParameterizedTest
  @CsvSource({"100, 1, 1", "40, 500000, 1", "2, 500000, 20"})
  void mgetSeesOneInstant(int keys, int valueBytes, int repetitions) {
    StoreHandler node = new StoreHandler();
    AtomicInteger edition = new AtomicInteger('a');
    Runnable replace =
        () -> {
          Bytes value =
              Bytes.utf8(Character.toString(edition.getAndIncrement()).repeat(valueBytes));
          for (int key = 0; key < keys; key++) {
            node.execute(
                new Request.Put("default", Bytes.utf8("k" + key), value, PutOptions.ALWAYS));
          }
        };
    replace.run();
    String names = IntStream.range(0, keys).mapToObj(key -> " k" + key).collect(joining());
    try (EmbeddedClient client =
        resp((context, request, responder) -> {
          node.handle(context, request, responder);
          replace.run();
        })) {
      List<Character> editions =
          client
              .ask("MGET" + names.repeat(repetitions) + "\r\n")
              .lines()
              .map(line -> line.charAt(0))
              .filter(Character::isLetter)
              .toList();

      assertThat(editions).hasSize(keys * repetitions).containsOnly(editions.get(0));
    }
  }

  @Test
  void delOfManyKeysIsAtomicForOtherClients() {
    StoreHandler node = new StoreHandler();
    String keys = IntStream.range(0, 300).mapToObj(key -> " k" + key).collect(joining());
    Set<String> seen = new TreeSet<>();
    try (EmbeddedClient observer = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) -> {
              node.handle(context, request, responder);
              seen.add(observer.ask("DBSIZE\r\n").strip());
            })) {
      observer.ask("MSET" + keys.replace(" k", " 1 k").substring(2) + " 1\r\n");
      assertThat(client.ask("DEL" + keys + "\r\n")).isEqualTo(":300\r\n");
    }
    assertThat(seen).containsExactly(":0");
  }

  @Test
  void copyDoesNotOverwriteALaterWriteOfBothKeysWithTheOldValue() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient other = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) -> {
              if (request.isWrite() && other.ask("EXISTS b\r\n").equals(":0\r\n")) {
                other.ask("MSET a 2 b 2\r\n");
              }
              node.handle(context, request, responder);
            })) {
      other.ask("SET a 1\r\n");
      assertThat(client.ask("COPY a b REPLACE\r\nGET b\r\n")).isEqualTo(":1\r\n$1\r\n2\r\n");
    }
  }

  /** The node executes the latest of the waiting requests first. */
  @Test
  void pipelinedRewritesBecomeVisibleInOrderAndABadOneFailsAlone() {
    StoreHandler node = new StoreHandler();
    Deque<Runnable> waiting = new ArrayDeque<>();
    try (EmbeddedClient observer = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) ->
                waiting.push(() -> node.handle(context, request, responder)))) {
      observer.ask("SET text x\r\n");
      client.send(
          "INCR a\r\nINCR text\r\nINCR b\r\nINCR a\r\nHSET text f 1\r\nHSET c f 1\r\nHSET c g 1\r\n");
      while (!waiting.isEmpty()) {
        waiting.pop().run();
        client.channel().runPendingTasks();

        assertThat(observer.ask("EXISTS a\r\nEXISTS b\r\nEXISTS c\r\n").replaceAll("\\D", ""))
            .matches("1*0*");
      }

      assertThat(client.receive().lines().map(line -> line.split(" ", -1)[0]))
          .containsExactly(":1", "-ERR", ":1", ":2", "-WRONGTYPE", ":1", ":1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"INCR", "GETDEL"})
  void pipelinedRewritesWithoutTransactionsRunOneByOne(String command) {
    try (EmbeddedClient client = resp(withoutTransactions(new StoreHandler()))) {
      client.ask("MSET a 1 b 1 c 1\r\n");

      assertThat(client.ask("% a\r\n% b\r\n% c\r\n".replace("%", command)))
          .isEqualTo((command.equals("INCR") ? ":2\r\n" : "$1\r\n1\r\n").repeat(3));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pipelineOnTheKeysOfOthersRunsKeyByKeyOnlyInACluster(boolean inCluster) {
    StoreHandler node = new StoreHandler();
    RespProtocol protocol = new RespProtocol(Platform.system(), Duration.ofMinutes(1));
    AtomicBoolean answers = new AtomicBoolean();
    RequestHandler handler =
        (context, request, responder) -> {
          if (inCluster && request instanceof Request.GetShardMap) {
            responder.answer(new Response.Mapped(ONE_SHARD), true);
          } else if (answers.get() || request instanceof Request.GetShardMap) {
            node.handle(context, request, responder);
          }
        };
    String pipeline = "HINCRBY % f 1\r\nHINCRBY %% f 1\r\n";
    try (EmbeddedClient waiting = new EmbeddedClient(protocol, handler);
        EmbeddedClient client = new EmbeddedClient(protocol, handler)) {
      waiting.send(pipeline.replace("%", "shared"));
      answers.set(true);

      assertThat(client.ask(pipeline.replace("%", "shared"))).isEqualTo(":1\r\n".repeat(2));
      assertThat(node.requests().stream().anyMatch(Request.Transact.class::isInstance))
          .isEqualTo(!inCluster);
      assertThat(client.ask(pipeline.replace("%", "own"))).isEqualTo(":1\r\n".repeat(2));
      assertThat(node.requests()).last().isInstanceOf(Request.Transact.class);
    }
  }

  @Test
  void incrementOfATextCostsItsPipelineOnlyOneMoreAttempt() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient client = resp(node)) {
      client.ask("SET k50 text\r\n");
      String pipeline =
          IntStream.range(0, 100).mapToObj(i -> "INCR k" + i + "\r\n").collect(joining());

      assertThat(client.ask(pipeline))
          .isEqualTo(
              ":1\r\n".repeat(50)
                  + "-ERR value is not an integer or out of range\r\n"
                  + ":1\r\n".repeat(49));
      assertThat(node.requests()).filteredOn(Request.Transact.class::isInstance).hasSize(2);
    }
  }

  @Test
  void pipelinedRewritesEndBesideAWriterOfOneOfTheirKeys() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient other = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) -> {
              if (request instanceof Request.Transact) {
                other.ask("HINCRBY b other 1\r\n");
              }
              node.handle(context, request, responder);
            })) {
      assertThat(client.ask("HSET a f 1\r\nHSET b f 1\r\nHSET c f 1\r\nHLEN b\r\n"))
          .isEqualTo(":1\r\n:1\r\n:1\r\n:2\r\n");
    }
  }

  /** In a cluster, the shard of the destination may make its check first. */
  @Test
  void renamenxThatLosesToTheSameCommandFindsNoSource() {
    StoreHandler node = new StoreHandler();
    try (EmbeddedClient other = resp(node);
        EmbeddedClient client =
            resp((context, request, responder) -> {
              if (request instanceof Request.Transact) {
                other.ask("RENAMENX a b\r\n");
                responder.answer(new Response.Transacted(1, List.of()), true);
              } else {
                node.handle(context, request, responder);
              }
            })) {
      other.ask("SET a 1\r\n");
      assertThat(client.ask("RENAMENX a b\r\n")).isEqualTo("-ERR no such key\r\n");
    }
  }

  @Test
  void redisMsetnxOnAStoreWithoutTransactionsLeavesNoNewKeysIfOneKeyExists() {
    try (EmbeddedClient client = resp(withoutTransactions(new StoreHandler()))) {
      assertThat(
              client.ask(
                  "SET c 0\r\nMSETNX a 1 b 2 c 3\r\nEXISTS a b\r\nMSETNX a 1 b 2\r\nEXISTS a b\r\n"))
          .isEqualTo("+OK\r\n:0\r\n:0\r\n:1\r\n:2\r\n");
    }
  }

  @Test
  void msetAcrossRoutesIsOneTransaction() {
    StoreHandler routed = new StoreHandler();
    List<Request> refused = new ArrayList<>();
    try (EmbeddedClient redis =
        EmbeddedClient.resp((context, request, responder) -> {
          if (request instanceof Request.Batch) {
            refused.add(request);
            responder.fail(KvException.notApplied(ErrorCode.CROSS_SHARD, "different routes"));
          } else {
            routed.handle(context, request, responder);
          }
        })) {
      assertThat(redis.ask("MSET a 0 b 2 a 1\r\n")).isEqualTo("+OK\r\n");
      assertThat(routed.requests()).singleElement().isInstanceOf(Request.Transact.class);
      assertThat(redis.ask("MSET a 3 fail:UNSUPPORTED 4\r\n")).startsWith("-CROSSSLOT ");
      assertThat(refused).hasSize(1);
      assertThat(redis.ask("MGET a b\r\n")).isEqualTo("*2\r\n$1\r\n1\r\n$1\r\n2\r\n");
    }
  }

  @Test
  void moveTakesAKeyAndItsExpiryToADatabaseThatLacksIt() {
    try (EmbeddedClient redis = EmbeddedClient.resp(new StoreHandler())) {
      String commands =
          "SET a 1 EXAT 9000000000|MOVE a 1|MOVE a 1|SET a 2|MOVE a 1|SELECT 1|EXPIRETIME a|MOVE a 1|";
      assertThat(redis.ask(commands.replace("|", "\r\n")).replace("\r\n", "|"))
          .isEqualTo(
              "+OK|:1|:0|+OK|:0|+OK|:9000000000|-ERR source and destination objects are the same|");
    }
  }
}
