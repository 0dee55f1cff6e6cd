package dev.quoin.kv.cli.server;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Commands that different clients send at the same time. An outcome is the reply to each, followed
 * by the data that they leave.
 *
 * <p>The keys are {@code a}, {@code b} and {@code c}. {@code all} stands for those and many more,
 * and {@code all=1} for all of them with a value each. Each round has its own keys, so that they
 * fall into different shards.
 */
record RedisRace(String setup, List<String> commands) {
  private static final List<String> KEYS =
      Stream.concat(Stream.of("a", "b", "c"), IntStream.range(0, 140).mapToObj(i -> "k" + i))
          .toList();

  /** Returns the outcome of each order in which the commands can run one after another. */
  Set<List<String>> serialOutcomes(RedisTarget server) {
    Set<List<String>> outcomes = new HashSet<>();
    try (Jedis jedis = JedisPrograms.connect(server)) {
      for (List<Integer> order : orders(commands.size())) {
        jedis.flushDB();
        send(jedis, setup, 0);
        String[] replies = new String[commands.size()];
        order.forEach(i -> replies[i] = send(jedis, commands.get(i), 0));
        outcomes.add(withData(List.of(replies), jedis, 0));
      }
    }
    return outcomes;
  }

  private static List<List<Integer>> orders(int size) {
    if (size == 0) {
      return List.of(List.of());
    }
    List<List<Integer>> orders = new ArrayList<>();
    for (List<Integer> shorter : orders(size - 1)) {
      for (int place = 0; place < size; place++) {
        List<Integer> order = new ArrayList<>(shorter);
        order.add(place, size - 1);
        orders.add(order);
      }
    }
    return orders;
  }

  /**
   * Runs the commands concurrently, and delays each by a small multiple of the setup's duration.
   */
  Set<List<String>> concurrentOutcomes(RedisTarget server, int rounds, long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    List<Jedis> clients = commands.stream().map(each -> JedisPrograms.connect(server)).toList();
    ExecutorService threads = Executors.newFixedThreadPool(commands.size());
    CyclicBarrier start = new CyclicBarrier(commands.size());
    Set<List<String>> outcomes = new HashSet<>();
    try {
      clients.get(0).flushDB();
      for (int next = 0; next < rounds; next++) {
        int round = next;
        long began = System.nanoTime();
        send(clients.get(0), setup, round);
        long setupNanos = System.nanoTime() - began;
        List<Callable<String>> calls = new ArrayList<>();
        for (String command : commands) {
          Jedis client = clients.get(calls.size());
          long delayNanos = random.nextLong(setupNanos << random.nextInt(5));
          calls.add(() -> {
            start.await();
            LockSupport.parkNanos(delayNanos);
            return send(client, command, round);
          });
        }
        List<String> replies = new ArrayList<>();
        for (Future<String> reply : threads.invokeAll(calls)) {
          replies.add(reply.get());
        }
        outcomes.add(withData(replies, clients.get(0), round));
      }
    } finally {
      threads.shutdownNow();
      clients.forEach(Jedis::close);
    }
    return outcomes;
  }

  private static List<String> withData(List<String> replies, Jedis jedis, int round) {
    return Stream.concat(replies.stream(), Stream.of(send(jedis, "MGET all", round))).toList();
  }

  private static String send(Jedis jedis, String command, int round) {
    String[] words = command.split(" ", -1);
    String[] arguments =
        Arrays.stream(words).skip(1).flatMap(word -> expand(word, round)).toArray(String[]::new);
    try {
      return text(jedis.sendCommand(() -> words[0].getBytes(StandardCharsets.UTF_8), arguments));
    } catch (JedisDataException e) {
      return e.getMessage();
    }
  }

  private static Stream<String> expand(String word, int round) {
    if (word.equals("all")) {
      return KEYS.stream().map(key -> key + ":" + round);
    } else if (word.startsWith("all=")) {
      return expand("all", round).flatMap(key -> Stream.of(key, word.substring("all=".length())));
    }
    return Stream.of(KEYS.contains(word) ? word + ":" + round : word);
  }

  private static String text(Object reply) {
    if (reply instanceof List<?> elements) {
      return elements.stream().map(RedisRace::text).toList().toString();
    }
    return reply instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(reply);
  }
}
