package dev.quoin.kv.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStream;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/**
 * Programs that use Jedis with its defaults, and return their replies. Jedis sends 8 KiB at a time,
 * and reads the replies of a pipeline only at its end.
 */
final class JedisPrograms {
  /** In these commands, K is a key, F a field, V a value and N a number. */
  private static final List<String> COMMANDS =
      List.of(
          ("SET K V,SET K N,SET K V NX,SET K V XX GET,SET K N EX 1000,SET K V KEEPTTL,SETNX K N,"
                  + "SETEX K 1000 V,GET K,GETSET K V,GETDEL K,GETEX K PERSIST,MGET K K K,"
                  + "MSET K V K N,MSETNX K V K N,APPEND K V,STRLEN K,GETRANGE K 0 N,SETRANGE K 2 V,"
                  + "INCR K,DECRBY K N,INCRBY K V,DEL K K,UNLINK K,EXISTS K K,TYPE K,EXPIRE K 1000,"
                  + "EXPIRE K 1000 NX,PERSIST K,RENAME K K,RENAMENX K K,COPY K K,HSET K F V,"
                  + "HSET K F N F V,HSETNX K F V,HGET K F,HMGET K F F,HDEL K F,HEXISTS K F,HLEN K,"
                  + "HINCRBY K F N,HGETALL K,HKEYS K,ECHO V,PING,GET,NOTHING K")
              .split(","));

  private JedisPrograms() {}

  static Jedis connect(RedisTarget server) {
    return new Jedis(RedisTarget.HOST, server.port);
  }

  @SuppressWarnings("deprecation") // Its replacement takes only a truststore in a file.
  static Jedis connectWithTls(RedisTarget server) throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null);
    try (InputStream ca = Files.newInputStream(server.certs.resolve("ca.pem"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return new Jedis(
        RedisTarget.HOST,
        server.tlsPort,
        DefaultJedisClientConfig.builder()
            .ssl(true)
            .sslSocketFactory(tls.getSocketFactory())
            .build());
  }

  /** Returns a value that starts with its number. */
  static String value(int number, int bytes) {
    return (number + ":" + "x".repeat(bytes)).substring(0, bytes);
  }

  /** Sends random commands on a few keys, valid or not, in pipelines of 1 to 50. */
  static List<Object> shortPipelines(Jedis jedis, long seed) {
    Random random = new Random(seed);
    List<Object> replies = new ArrayList<>();
    for (int round = 0; round < 150; round++) {
      List<String> sent = new ArrayList<>();
      try (Pipeline pipeline = jedis.pipelined()) {
        for (int i = random.nextInt(50); i >= 0; i--) {
          String[] words = COMMANDS.get(random.nextInt(COMMANDS.size())).split(" ", -1);
          Arrays.setAll(words, at -> argument(words[at], random));
          sent.add(String.join(" ", words));
          pipeline.sendCommand(
              () -> words[0].getBytes(UTF_8), Arrays.copyOfRange(words, 1, words.length));
        }
        List<Object> received = pipeline.syncAndReturnAll();
        for (int i = 0; i < sent.size(); i++) {
          replies.add(sent.get(i) + " -> " + text(received.get(i)));
        }
      }
    }
    return replies;
  }

  private static String argument(String word, Random random) {
    return switch (word) {
      case "K" -> "key:" + random.nextInt(12);
      case "F" -> "field" + random.nextInt(4);
      case "V" -> "v".repeat(random.nextInt(4));
      case "N" -> Integer.toString(random.nextInt(20) - 5);
      default -> word;
    };
  }

  private static String text(Object reply) {
    if (reply instanceof List<?> parts) {
      return parts.stream().map(JedisPrograms::text).toList().toString();
    }
    return reply instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(reply);
  }

  /** Sends more commands than a node has memory for, and more replies than the sockets hold. */
  static List<Object> longImport(Jedis jedis) {
    try (Pipeline pipeline = jedis.pipelined()) {
      for (int i = 0; i < 120_000; i++) {
        pipeline.set("row:" + i % 2_000, value(i, 1_000));
        pipeline.getrange("row:" + (i + 1_000) % 2_000, 0, 199);
      }
      return pipeline.syncAndReturnAll();
    }
  }

  /** Stores values around the size of Jedis's buffer and far beyond, alone and in a pipeline. */
  static List<Object> largeValues(Jedis jedis) {
    List<Object> replies = new ArrayList<>();
    int[] sizes = {0, 1, 8_100, 8_191, 8_192, 8_193, 16_384, 100_000, 1_000_000};
    for (int bytes : sizes) {
      replies.add(jedis.set("page:" + bytes, value(0, bytes)));
      replies.add(jedis.get("page:" + bytes));
    }
    try (Pipeline pipeline = jedis.pipelined()) {
      for (int i = 1; i <= 15; i++) {
        for (int bytes : sizes) {
          pipeline.get("page:" + bytes);
          pipeline.set("page:" + bytes, value(i, bytes));
        }
      }
      replies.addAll(pipeline.syncAndReturnAll());
    }
    return replies;
  }

  /** Fills a pipeline slowly, and pauses within a command for longer than a request may take. */
  static List<Object> slowSender(Jedis jedis) throws InterruptedException {
    try (Pipeline pipeline = jedis.pipelined()) {
      for (int i = 0; i < 1_000; i++) {
        pipeline.set("row:" + i, value(i, 100));
        Thread.sleep(i == 500 ? 12_000 : 1);
      }
      return pipeline.syncAndReturnAll();
    }
  }

  /** Runs a short and a long transaction, one whose watched key changes, and one it discards. */
  static List<Object> transactions(Jedis jedis) {
    List<Object> replies = new ArrayList<>();
    for (int rows : new int[] {1, 300}) {
      try (Transaction transaction = jedis.multi()) {
        for (int i = 0; i < rows; i++) {
          transaction.set("row:" + i, value(i, 100));
          transaction.incr("rows");
          transaction.hincrBy("sums", "field" + i % 3, i);
        }
        transaction.expire("rows", 1_000);
        transaction.get("row:0");
        replies.addAll(transaction.exec());
      }
    }
    jedis.watch("rows");
    jedis.incr("rows");
    try (Transaction transaction = jedis.multi()) {
      transaction.set("conflict", "1");
      replies.add(transaction.exec());
    }
    try (Transaction transaction = jedis.multi()) {
      transaction.set("discarded", "1");
      replies.add(transaction.discard());
    }
    return replies;
  }

  /** Returns the number of different values in each MGET, until those have seen many editions. */
  static List<Object> readBesideWriters(RedisTarget server, int valueBytes) throws Exception {
    String[] keys = IntStream.range(0, 10).mapToObj(i -> "price:" + i).toArray(String[]::new);
    AtomicInteger editions = new AtomicInteger();
    Consumer<Jedis> write =
        jedis -> {
          String value = editions.incrementAndGet() + ".".repeat(valueBytes);
          jedis.mset(Stream.of(keys).flatMap(key -> Stream.of(key, value)).toArray(String[]::new));
        };
    AtomicBoolean isDone = new AtomicBoolean();
    List<FutureTask<Boolean>> writers = new ArrayList<>();
    Set<Object> counts = new TreeSet<>();
    try (Jedis reader = connect(server)) {
      write.accept(reader);
      for (int i = 0; i < 3; i++) {
        writers.add(
            new FutureTask<>(() -> {
              try (Jedis writer = connect(server)) {
                while (!isDone.get()) {
                  write.accept(writer);
                }
                return true;
              } finally {
                isDone.set(true);
              }
            }));
        new Thread(writers.get(i), "writer").start();
      }
      for (Set<String> seen = new HashSet<>(); seen.size() < 30 && !isDone.get(); ) {
        List<String> values = reader.mget(keys);
        seen.add(values.get(0));
        counts.add(values.stream().distinct().count());
      }
      isDone.set(true);
      for (FutureTask<Boolean> writer : writers) {
        writer.get();
      }
      reader.del(keys);
      reader.set("done", "1");
    } finally {
      isDone.set(true);
    }
    return List.copyOf(counts);
  }

  /**
   * Creates keys with pipelines, while another client waits for one of them and then counts the
   * earlier ones. Returns how many of those were missing, and the replies.
   */
  static List<Object> readBesidePipelines(RedisTarget server, String command, int size)
      throws Exception {
    List<Object> missing = new ArrayList<>();
    try (Jedis writer = connect(server);
        Jedis reader = connect(server)) {
      for (int round = 0; round < 60; round++) {
        String prefix = round + ":";
        String[] keys = IntStream.range(0, size).mapToObj(i -> prefix + i).toArray(String[]::new);
        FutureTask<List<Object>> writes =
            new FutureTask<>(() -> {
              try (Pipeline pipeline = writer.pipelined()) {
                for (String key : keys) {
                  switch (command) {
                    case "SET" -> pipeline.set(key, "1");
                    case "SET NX" -> pipeline.set(key, "1", SetParams.setParams().nx());
                    case "INCR" -> pipeline.incr(key);
                    default -> pipeline.hset(key, "field", "1");
                  }
                }
                return pipeline.syncAndReturnAll();
              }
            });
        new Thread(writes, "pipeline").start();
        int flag = size - 1 - round % (size - 1);
        while (!reader.exists(keys[flag]) && !writes.isDone()) {
          Thread.onSpinWait();
        }
        missing.add(flag - reader.exists(Arrays.copyOf(keys, flag)));
        missing.add(writes.get());
        reader.del(Arrays.copyOfRange(keys, 1, size));
      }
    }
    return missing;
  }
}
