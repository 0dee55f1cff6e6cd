package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SetArgs;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/** Keyspace notifications through Redis client libraries. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Tag("integration")
final class RedisNotificationsTest {
  @TempDir Path directory;

  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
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

  private String next() throws InterruptedException {
    return received.poll(30, TimeUnit.SECONDS);
  }

  @Test
  void jedisReceivesKeyspaceNotificationsForAPattern() throws Exception {
    CountDownLatch subscribed = new CountDownLatch(1);
    JedisPubSub listener =
        new JedisPubSub() {
          @Override
          public void onPSubscribe(String pattern, int count) {
            subscribed.countDown();
          }

          @Override
          public void onPMessage(String pattern, String channel, String message) {
            received.add(channel + " " + message);
          }
        };
    try (Jedis client = new Jedis("localhost", port());
        Jedis listening = new Jedis("localhost", port())) {
      Thread thread = new Thread(() -> listening.psubscribe(listener, "__keyspace@0__:user:*"));
      thread.start();
      subscribed.await();
      client.set("other", "1");
      client.set("user:1", "Alice");
      assertThat(next()).isEqualTo("__keyspace@0__:user:1 set");
      client.del("user:1");
      assertThat(next()).isEqualTo("__keyspace@0__:user:1 del");
      listener.punsubscribe();
      thread.join();
      assertThat(listening.get("other")).as("a read after unsubscribing").isEqualTo("1");
      assertThatThrownBy(() -> listening.subscribe(listener, "news"))
          .isInstanceOf(JedisDataException.class)
          .hasMessageContaining("unsupported channel 'news'");
      assertThat(client.configGet("notify-keyspace-events")).containsValue("g$xKE");
    }
  }

  @Test
  void lettuceReceivesNotificationsAndRepliesOnOneConnection() throws Exception {
    RedisClient client = RedisClient.create(RedisURI.create("localhost", port()));
    try (StatefulRedisPubSubConnection<String, String> connection = client.connectPubSub()) {
      connection.addListener(
          new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
              received.add(channel + " " + message);
            }
          });
      connection.sync().subscribe("__keyevent@0__:set", "__keyevent@0__:expired");
      // Lettuce uses RESP3, which allows push messages and replies on one connection.
      connection.sync().set("a", "1");
      assertThat(next()).isEqualTo("__keyevent@0__:set a");
      connection.sync().set("b", "1", SetArgs.Builder.px(50));
      assertThat(next()).isEqualTo("__keyevent@0__:set b");
      assertThat(next()).isEqualTo("__keyevent@0__:expired b");
    } finally {
      client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }
  }

  @Test
  void slowSubscriberGetsEveryNotificationWithoutBlockingWriters() throws Exception {
    int keys = 40_000;
    String message = "*3\r\n$7\r\nmessage\r\n$18\r\n__keyevent@0__:set\r\n$407\r\n";
    try (Socket socket = new Socket();
        Jedis client = new Jedis("localhost", port())) {
      socket.setReceiveBufferSize(16 << 10);
      socket.setSoTimeout(30_000);
      socket.connect(new InetSocketAddress("localhost", port()));
      socket
          .getOutputStream()
          .write("SUBSCRIBE __keyevent@0__:set\r\n".getBytes(StandardCharsets.US_ASCII));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      read(in, "*3\r\n$9\r\nsubscribe\r\n$18\r\n__keyevent@0__:set\r\n:1\r\n");
      try (Pipeline pipeline = client.pipelined()) {
        for (int i = 0; i < keys; i++) {
          pipeline.set(key(i), "1");
        }
      }
      // An overloaded node may reject some of the writes.
      int written = (int) client.dbSize();
      Set<String> notified = new HashSet<>();
      for (int i = 0; i < written; i++) {
        read(in, message);
        notified.add(new String(in.readNBytes(key(i).length() + 2), StandardCharsets.US_ASCII));
      }
      assertThat(notified).hasSize(written);
    }
  }

  private static String key(int number) {
    return "k".repeat(400) + (1_000_000 + number);
  }

  private static void read(DataInputStream in, String expected) throws IOException {
    byte[] read = in.readNBytes(expected.length());
    assertThat(new String(read, StandardCharsets.US_ASCII)).isEqualTo(expected);
  }
}
