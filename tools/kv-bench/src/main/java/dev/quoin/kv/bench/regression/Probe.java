package dev.quoin.kv.bench.regression;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The program that runs on the jars of either build, so it may use only the JDK and the API of
 * preview 1. It runs either a node or a load generator. The load generator reads lines of the form
 * {@code LOAD NANOS} and replies to each with calls per second. The program exits when its standard
 * input is closed.
 */
final class Probe {
  static final String REPLY_PREFIX = "probe: ";
  static final int KEYS = 2_000;
  static final int VALUE_BYTES = 256;
  static final int SCANNED = 50;
  static final int CLIENTS = 64;

  enum Load {
    PUT,
    GET,
    SCAN
  }

  private final Keyspace keyspace;
  private final Bytes[] keys = new Bytes[KEYS];
  private final Bytes value;
  private final SplittableRandom random = new SplittableRandom(1);

  private Probe(Kv kv) {
    keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE).withTimeout(Duration.ofMinutes(1));
    byte[] bytes = new byte[VALUE_BYTES];
    random.nextBytes(bytes);
    value = Bytes.copyOf(bytes);
    Arrays.setAll(keys, i -> Bytes.utf8(String.format(Locale.ROOT, "key:%012d", i)));
  }

  /**
   * Runs with the arguments {@code node CONFIG}, {@code embedded DIRECTORY} or {@code client
   * ENDPOINTS}.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments[0].equals("node")) {
      try (Node node = Node.start(NodeConfig.read(Path.of(arguments[1]), Map.of()))) {
        System.out.println(REPLY_PREFIX + node.name());
        System.in.transferTo(OutputStream.nullOutputStream());
      }
    } else {
      boolean embedded = arguments[0].equals("embedded");
      try (Kv kv =
          embedded
              ? EmbeddedKv.open(
                  MmapEngine.open(MmapOptions.at(Path.of(arguments[1]))),
                  EmbeddedOptions.defaults().durability(Durability.BUFFERED))
              : KvClient.builder()
                  .transport(NettyTransport.client())
                  .endpoints(arguments[1].split(","))
                  .timeout(Duration.ofMinutes(1))
                  .build()) {
        new Probe(kv).serve(embedded);
      }
    }
  }

  private void serve(boolean embedded) throws IOException, InterruptedException {
    for (int from = 0; from < KEYS; from += CLIENTS) {
      Arrays.stream(keys, from, Math.min(KEYS, from + CLIENTS))
          .map(key -> keyspace.async().put(key, value))
          .toList()
          .forEach(CompletableFuture::join);
    }
    System.out.println(REPLY_PREFIX + "ready");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", 2);
      Load load = Load.valueOf(words[0]);
      long began = System.nanoTime();
      long end = began + Long.parseLong(words[1]);
      long calls = embedded ? callSequentially(load, end) : callConcurrently(load, end);
      System.out.println(REPLY_PREFIX + calls * 1e9 / (System.nanoTime() - began));
    }
  }

  private long callSequentially(Load load, long end) {
    long calls = 0;
    do {
      switch (load) {
        case PUT -> keyspace.put(key(), value);
        case GET -> check(keyspace.get(key()));
        case SCAN -> check(keyspace.scan(scan()).entries().stream().findFirst());
      }
      calls++;
    } while (System.nanoTime() - end < 0);
    return calls;
  }

  private long callConcurrently(Load load, long end) throws InterruptedException {
    AsyncKeyspace async = keyspace.async();
    Semaphore idle = new Semaphore(CLIENTS);
    AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
    long calls = 0;
    do {
      idle.acquire();
      CompletableFuture<?> call =
          switch (load) {
            case PUT -> async.put(key(), value);
            case GET -> async.get(key()).thenAccept(this::check);
            case SCAN ->
                async.scan(scan()).thenAccept(page -> check(page.entries().stream().findFirst()));
          };
      var _ =
          call.whenComplete((response, failure) -> {
            failed.compareAndSet(null, failure);
            idle.release();
          });
      calls++;
    } while (System.nanoTime() - end < 0);
    idle.acquire(CLIENTS);
    if (failed.get() != null) {
      throw new IllegalStateException(failed.get());
    }
    return calls;
  }

  private Bytes key() {
    return keys[random.nextInt(KEYS)];
  }

  private Scan scan() {
    return Scan.range(new KeyRange(key(), null)).limit(SCANNED);
  }

  private void check(Optional<Entry> found) {
    if (found.isEmpty() || !found.get().value().equals(value)) {
      throw new IllegalStateException(
          "a read returned " + found + " instead of the value that was written");
    }
  }
}
