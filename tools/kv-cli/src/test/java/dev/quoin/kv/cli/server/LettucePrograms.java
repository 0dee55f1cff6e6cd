package dev.quoin.kv.cli.server;

import static dev.quoin.kv.cli.server.JedisPrograms.value;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Programs that use one connection of Lettuce with its defaults, and return their replies. Lettuce
 * reads while it sends. After a disconnect, it resends every command that has had no reply.
 */
final class LettucePrograms implements AutoCloseable {
  private static final int MAX_IN_FLIGHT = 300;

  private final RedisTarget server;
  private final RedisClient client;
  private final RedisAsyncCommands<String, String> commands;

  LettucePrograms(RedisTarget server, boolean isSecure) {
    this.server = server;
    int port = isSecure ? server.tlsPort : server.port;
    client =
        RedisClient.create(
            RedisURI.Builder.redis(RedisTarget.HOST, port).withSsl(isSecure).build());
    SslOptions trust =
        SslOptions.builder().trustManager(server.certs.resolve("ca.pem").toFile()).build();
    client.setOptions(ClientOptions.builder().sslOptions(trust).build());
    commands = client.connect().async();
  }

  private static List<Object> join(List<? extends RedisFuture<?>> calls) {
    List<Object> replies = new ArrayList<>();
    calls.forEach(call -> replies.add(call.toCompletableFuture().join()));
    return replies;
  }

  /** Starts many calls without waiting for any. */
  List<Object> longPipeline() {
    List<RedisFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      calls.add(commands.set("row:" + i % 500, value(i, i % 1_000 == 0 ? 500_000 : 50)));
      calls.add(commands.get("row:" + i * 7 % 500));
      calls.add(commands.incr("count:" + i % 100));
    }
    return join(calls);
  }

  /** Blocks Lettuce's event loop in its callbacks, so that the replies wait in the server. */
  List<Object> slowReader() {
    List<RedisFuture<?>> calls = new ArrayList<>();
    calls.add(commands.set("page", value(0, 50_000)));
    for (int i = 0; i < 400; i++) {
      RedisFuture<String> page = commands.get("page");
      Duration work = Duration.ofMillis(i == 10 ? 3_000 : 3);
      var _ = page.thenRun(() -> LockSupport.parkNanos(work.toNanos()));
      calls.add(page);
      calls.add(commands.incr("views"));
    }
    return join(calls);
  }

  /** Pipelines the transactions of a rate limiter. */
  List<Object> transactions() {
    List<RedisFuture<?>> calls = new ArrayList<>();
    List<RedisFuture<TransactionResult>> results = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      calls.add(commands.multi());
      calls.add(commands.incr("calls:" + i % 3));
      calls.add(commands.expire("calls:" + i % 3, 1_000));
      calls.add(commands.hset("last", "caller", "c" + i));
      results.add(commands.exec());
    }
    List<Object> replies = join(calls);
    results.forEach(result -> result.toCompletableFuture().join().forEach(replies::add));
    return replies;
  }

  /**
   * Serves pages and counts their views while the server restarts. Returns by how much the counter
   * exceeds the calls that have succeeded, after each restart.
   */
  List<Object> countDuringRestarts(int restarts) throws Exception {
    commands.set("page", value(0, 20_000)).get();
    List<Object> surpluses = new ArrayList<>();
    AtomicLong succeeded = new AtomicLong();
    Semaphore window = new Semaphore(MAX_IN_FLIGHT);
    for (int i = 0; i < restarts; i++) {
      FutureTask<Object> restart =
          new FutureTask<>(() -> {
            server.restart();
            return null;
          });
      for (int calls = 0; !restart.isDone(); calls++) {
        window.acquire();
        CompletableFuture<?> page = commands.get("page").toCompletableFuture();
        CompletableFuture<?> view =
            commands.incr("views").toCompletableFuture().thenRun(succeeded::incrementAndGet);
        var _ =
            CompletableFuture.allOf(page, view).whenComplete((done, failure) -> window.release());
        if (calls == 2 * MAX_IN_FLIGHT) {
          new Thread(restart).start();
        }
      }
      restart.get();
      window.acquire(MAX_IN_FLIGHT);
      window.release(MAX_IN_FLIGHT);
      surpluses.add(Long.parseLong(commands.get("views").get()) - succeeded.get());
    }
    commands.del("views").get();
    return surpluses;
  }

  @Override
  public void close() {
    client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
  }
}
