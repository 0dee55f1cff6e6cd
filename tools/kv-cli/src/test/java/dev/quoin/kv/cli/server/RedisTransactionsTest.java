package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/** Transactions through Redis client libraries. */
@Tag("integration")
final class RedisTransactionsTest {
  @TempDir Path directory;

  private Node node;

  @BeforeEach
  void start() {
    node = TestNodes.standalone(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private int port() {
    return node.endpoints().get("main").port();
  }

  @Test
  void jedisTransactionIsAtomicAndAbortsWhenAWatchedKeyChanges() {
    try (redis.clients.jedis.RedisClient client =
        redis.clients.jedis.RedisClient.create("localhost", port())) {
      try (AbstractTransaction transaction = client.multi()) {
        transaction.set("from", "100");
        Response<Long> left = transaction.decrBy("from", 30);
        Response<Long> got = transaction.incrBy("to", 30);
        assertThat(transaction.exec()).hasSize(3);
        assertThat(left.get()).isEqualTo(70);
        assertThat(got.get()).isEqualTo(30);
      }
      try (AbstractTransaction transaction = client.transaction(false)) {
        transaction.watch("from", "to");
        client.set("to", "0");
        transaction.multi();
        transaction.incr("from");
        assertThat(transaction.exec()).isNull();
      }
      try (AbstractTransaction transaction = client.multi()) {
        transaction.incr("from");
        transaction.rename("from", "to");
        assertThatThrownBy(transaction::exec).isInstanceOf(JedisDataException.class);
      }
      assertThat(client.mget("from", "to")).containsExactly("70", "0");
    }
  }

  @Test
  void lettuceTransactionCommitsUnlessAWatchedKeyChanges() {
    RedisClient client = RedisClient.create(RedisURI.create("localhost", port()));
    try (StatefulRedisConnection<String, String> connection = client.connect();
        StatefulRedisConnection<String, String> other = client.connect()) {
      RedisCommands<String, String> commands = connection.sync();
      commands.watch("a");
      commands.multi();
      commands.set("a", "1");
      commands.append("a", "0");
      commands.get("a");
      TransactionResult done = commands.exec();
      assertThat(done.wasDiscarded()).isFalse();
      assertThat(done.stream().map(Object::toString)).containsExactly("OK", "2", "10");
      commands.watch("a");
      other.sync().incr("a");
      commands.multi();
      commands.del("a");
      assertThat(commands.exec().wasDiscarded()).isTrue();
      assertThat(commands.get("a")).isEqualTo("11");
    } finally {
      client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }
  }
}
