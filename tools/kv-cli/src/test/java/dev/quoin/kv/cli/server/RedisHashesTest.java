package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.RedisClient;

/** Hashes on a real node, with concurrent clients. */
@Tag("integration")
final class RedisHashesTest {
  @TempDir Path directory;
  private Node node;
  private RedisClient redis;

  @BeforeEach
  void start() {
    node = TestNodes.standalone(directory);
    redis = RedisClient.create("localhost", node.endpoints().get("main").port());
  }

  @AfterEach
  void stop() {
    redis.close();
    node.close();
  }

  private static void inParallel(Consumer<String> client) {
    IntStream.range(0, 6)
        .mapToObj(i ->
            CompletableFuture.runAsync(
                () -> {
                  for (int round = 0; round < 100; round++) {
                    client.accept("c" + i);
                  }
                },
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void concurrentHsetAndHdelLoseNoField() {
    inParallel(field -> {
      assertThat(redis.hset("h", field, "1")).isOne();
      assertThat(redis.hdel("h", field)).isOne();
    });
    assertThat(redis.exists("h")).isFalse();
  }

  @Test
  void concurrentTransactionsOnOneHashAllCommit() {
    inParallel(field -> {
      try (AbstractTransaction transaction = redis.multi()) {
        transaction.hincrBy("h", "all", 1);
        transaction.hincrBy("h", field, 1);
        transaction.expire("h", 1_000);
        assertThat(transaction.exec()).hasSize(3);
      }
    });
    assertThat(redis.hmget("h", "all", "c0")).containsExactly("600", "100");
    assertThat(redis.ttl("h")).isPositive();
  }

  @Test
  void oversizedHashFieldFailsOnlyItsOwnPipelinedCommand() {
    String huge = "x".repeat(1 << 20);
    try (var pipeline = redis.pipelined()) {
      var replies =
          IntStream.range(0, 9)
              .mapToObj(i -> pipeline.hset("h", "f" + i, i == 4 ? huge : "1"))
              .toList();
      pipeline.sync();
      assertThatThrownBy(replies.get(4)::get).hasMessageStartingWith("ERR");
    }
    assertThat(redis.hlen("h")).isEqualTo(8);
  }

  @Test
  void redisHashIsStoredInAFixedBinaryFormatAndRejectedWhenCorrupt() {
    redis.hset("h", "f", "v");
    try (Kv kv = TestNodes.client(node)) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      byte[] stored = keyspace.get(utf8("h")).orElseThrow().value().toByteArray();
      assertThat(HexFormat.of().formatHex(stored))
          .isEqualTo("f551484153480d0a9c3be1d7" + "01" + "0166" + "0176");
      assertThatThrownBy(() -> redis.set(new byte[] {'s'}, stored))
          .hasMessageContaining("mark a hash");
      keyspace.append(utf8("h"), utf8("damage"));
      assertThatThrownBy(() -> redis.hgetAll("h")).hasMessageContaining("hash");
      assertThat(redis.del("h")).isOne();
    }
  }
}
