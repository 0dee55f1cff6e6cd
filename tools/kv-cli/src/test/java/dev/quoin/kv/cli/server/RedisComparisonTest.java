package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.tck.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Runs the same programs against a real {@code redis-server}, a standalone node and a cluster of
 * three, and compares their replies and the data that they leave. The programs vary how a client
 * sends and reads. The nodes have 256 MiB of heap, and their listeners have the default settings.
 */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RedisComparisonTest {
  /** Redis comes first. */
  private static final List<RedisTarget> SERVERS = new ArrayList<>();

  @TempDir private static Path directory;

  private interface Program<T> {
    List<Object> run(T client) throws Exception;
  }

  private record Outcome(List<Object> replies, List<Object> data) {}

  @BeforeAll
  static void start() throws Exception {
    Path certs = directory.resolve("certs");
    new CommandLineFixture().succeed("certs", "create", "--dir", certs, "--host", RedisTarget.HOST);
    SERVERS.add(RedisTarget.redis(directory, certs));
    SERVERS.add(RedisTarget.quoin(directory, certs, 1));
    SERVERS.add(RedisTarget.quoin(directory, certs, 3));
    for (RedisTarget server : SERVERS) {
      server.start();
      server.awaitReady();
    }
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(RedisTarget::close);
  }

  @Test
  void jedisSendsRandomCommandsInShortPipelines() throws Exception {
    long seed = Seeds.next("Redis commands");
    compareJedis(false, jedis -> JedisPrograms.shortPipelines(jedis, seed));
  }

  @Test
  void jedisImportsMoreThanANodeCanBuffer() throws Exception {
    compareJedis(false, JedisPrograms::longImport);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jedisStoresLargeValues(boolean isSecure) throws Exception {
    compareJedis(isSecure, JedisPrograms::largeValues);
  }

  @Test
  void jedisFillsAPipelineSlowlyAndPauses() throws Exception {
    compareJedis(false, JedisPrograms::slowSender);
  }

  @Test
  void jedisRunsTransactions() throws Exception {
    compareJedis(false, JedisPrograms::transactions);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lettuceSendsALongPipeline(boolean isSecure) throws Exception {
    compareLettuce(isSecure, LettucePrograms::longPipeline);
  }

  @Test
  void lettuceReadsSlowly() throws Exception {
    compareLettuce(false, LettucePrograms::slowReader);
  }

  @Test
  void lettucePipelinesTransactions() throws Exception {
    compareLettuce(false, LettucePrograms::transactions);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lettuceCountsDuringGracefulRestarts(boolean isSecure) throws Exception {
    int restarts = Seeds.rounds(isSecure ? 2 : 8);
    compareLettuce(isSecure, lettuce -> lettuce.countDuringRestarts(restarts));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          MSET all=0;   MSET all=1|MSET all=2|MGET all
          MSET a 0 b 0; MSET a 1 b 1|MGET a b|MGET b a
          MSET a 0 b 0; MSET a 1 b 1|LCS a b|LCS b a LEN
          MSET all=0;   DEL all|MSET all=1|EXISTS all
          MSET all=0;   UNLINK all|DEL all|TOUCH all
          DEL a b c;    MSETNX a 1 b 1|MSETNX b 2 c 2|MGET a b c
          MSET a 0 b 0; MSETNX a 1 b 1 c 1|DEL a b|EXISTS a b c
          SET a 0;      RENAME a b|RENAME b c|EXISTS a b c
          SET a 0;      RENAMENX a b|RENAMENX a b|MGET a b
          SET a 0;      COPY a b REPLACE|MSET a 1 b 1|MGET a b
          SET a 0;      COPY a b|DEL a b|RENAME a c
          HSET a f 0;   HSETNX a f 1|HSETNX a f 2|HDEL a f
          """)
  void concurrentCommandsHaveAnOutcomeOfRedis(String setup, String commands) throws Exception {
    RedisRace race = new RedisRace(setup, List.of(commands.split("\\|", -1)));
    Set<List<String>> serial = race.serialOutcomes(SERVERS.get(0));
    long seed = Seeds.next("delays");

    for (RedisTarget server : SERVERS.subList(1, SERVERS.size())) {
      assertThat(race.concurrentOutcomes(server, 100, seed))
          .as(server.name)
          .hasSizeGreaterThan(1)
          .isSubsetOf(serial);
    }
  }

  @ParameterizedTest
  @CsvSource({"SET, 3", "SET, 200", "SET NX, 200", "INCR, 3", "INCR, 200", "HSET, 3", "HSET, 200"})
  void pipelinedWritesBecomeVisibleInOrder(String command, int keys) throws Exception {
    compare(server -> JedisPrograms.readBesidePipelines(server, command, keys));
  }

  /** The larger values are too much for a transaction to read. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void mgetEndsBesideSteadyWritersAndSeesWholeWrites(int valueBytes) throws Exception {
    compare(server -> JedisPrograms.readBesideWriters(server, valueBytes));
  }

  private static void compareJedis(boolean isSecure, Program<Jedis> program) throws Exception {
    compare(server -> {
      try (Jedis jedis =
          isSecure ? JedisPrograms.connectWithTls(server) : JedisPrograms.connect(server)) {
        return program.run(jedis);
      }
    });
  }

  private static void compareLettuce(boolean isSecure, Program<LettucePrograms> program)
      throws Exception {
    compare(server -> {
      try (LettucePrograms lettuce = new LettucePrograms(server, isSecure)) {
        return program.run(lettuce);
      }
    });
  }

  /** Runs a program on all servers at once, so that its pauses overlap. */
  private static void compare(Program<RedisTarget> program) throws Exception {
    List<FutureTask<Outcome>> runs = new ArrayList<>();
    for (RedisTarget server : SERVERS) {
      try (Jedis jedis = JedisPrograms.connect(server)) {
        jedis.flushDB();
      }
      FutureTask<Outcome> run =
          new FutureTask<>(() -> new Outcome(program.run(server), storedData(server)));
      runs.add(run);
      new Thread(run, server.name).start();
    }
    List<Outcome> outcomes = new ArrayList<>();
    for (FutureTask<Outcome> run : runs) {
      outcomes.add(run.get());
    }
    Outcome redis = outcomes.get(0);
    for (int i = 1; i < SERVERS.size(); i++) {
      String name = SERVERS.get(i).name;
      assertSame(name + ", replies", outcomes.get(i).replies, redis.replies);
      assertSame(name + ", data", outcomes.get(i).data, redis.data);
    }
  }

  private static List<Object> storedData(RedisTarget server) {
    List<Object> data = new ArrayList<>();
    try (Jedis jedis = JedisPrograms.connect(server)) {
      for (String key : new TreeSet<>(jedis.keys("*"))) {
        Object value =
            jedis.type(key).equals("hash") ? new TreeMap<>(jedis.hgetAll(key)) : jedis.get(key);
        data.add(key + (jedis.ttl(key) > 0 ? " (expires) = " : " = ") + value);
      }
    }
    return data;
  }

  /** Shows only the first differences, because the lists hold many megabytes. */
  private static void assertSame(String what, List<Object> quoin, List<Object> redis) {
    assertThat(redis).as("%s of Redis", what).isNotEmpty();
    assertThat(
            IntStream.range(0, Math.min(quoin.size(), redis.size()))
                .filter(i -> !Objects.equals(quoin.get(i), redis.get(i)))
                .limit(20)
                .mapToObj(i ->
                    "%n%d: %.200s, but in Redis %.200s".formatted(i, quoin.get(i), redis.get(i))))
        .as(what)
        .isEmpty();
    assertThat(quoin.size()).as(what).isEqualTo(redis.size());
  }
}
