package dev.quoin.kv.cli.bounded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.ServiceLoader;

/** The part of {@link LargerThanHeapTest} that runs in a JVM with a small heap. */
final class EmbeddedCalls {
  private EmbeddedCalls() {}

  /** Takes the step, the engine, the directory, the shape, and the size of the data in bytes. */
  public static void main(String[] arguments) {
    SkippingClock clock = new SkippingClock();
    try (EmbeddedKv kv =
        EmbeddedKv.open(
            engine(arguments[1], Path.of(arguments[2])),
            EmbeddedOptions.defaults().platform(Platform.system().withClock(clock)))) {
      RangeCalls calls =
          new RangeCalls(kv, Shape.valueOf(arguments[3]), Long.parseLong(arguments[4]));
      switch (arguments[0]) {
        case "fill" -> calls.read("data", calls.fill("data", Expiry.NEVER));
        case "delete" -> {
          int count =
              (int) kv.keyspace("data").withTimeout(RangeCalls.TIMEOUT).count(KeyRange.all());
          assertThat(count).isPositive();
          calls.deleteWatched("data", count);
          calls.expire("expiring", Instant.now().plus(Duration.ofHours(1)), clock::skipTo);
        }
        case "evict" -> {
          calls.evict("data");
          calls.fill("dropped", Expiry.NEVER);
          kv.dropKeyspace("dropped");
          kv.compact();
        }
        default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
      }
    }
  }

  static StorageEngine engine(String name, Path directory) {
    return ServiceLoader.load(StorageEngineFactory.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .open(directory, Platform.system(), StorageListener.NONE, Map.of());
  }

  private static final class SkippingClock implements Clock {
    private final Clock system = Platform.system().clock();
    private volatile long skippedMillis;

    void skipTo(Instant time) {
      skippedMillis = time.toEpochMilli() - system.wallMillis();
    }

    @Override
    public long nanos() {
      return system.nanos() + Duration.ofMillis(skippedMillis).toNanos();
    }

    @Override
    public long wallMillis() {
      return system.wallMillis() + skippedMillis;
    }
  }
}
