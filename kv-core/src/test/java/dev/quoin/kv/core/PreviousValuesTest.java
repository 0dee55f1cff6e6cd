package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A watch that asks an embedded store for previous values gets them, or fails. */
class PreviousValuesTest {
  private static final Bytes KEY = utf8("k");
  private static final WatchOptions PREVIOUS = WatchOptions.DEFAULT.withPrevious();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private volatile Runnable beforeWrite = () -> {};

  private EmbeddedKv open() {
    return EmbeddedKv.open(
        new EngineDecorator(Stores.engine(directory)) {
          @Override
          protected void beforeWrite(@Nullable Table table) {
            beforeWrite.run();
          }
        });
  }

  @Test
  void watchCannotResumeBeforeAChangeWhosePreviousValueNobodyWanted() {
    try (EmbeddedKv kv = open()) {
      Keyspace prices = kv.keyspace("prices");
      prices.put(KEY, utf8("1"));
      try (Watch plain = prices.watch(KeyRange.all())) {
        prices.put(KEY, utf8("2"));
        assertFails(
            ErrorCode.HISTORY_GONE,
            () -> prices.watch(KeyRange.all(), PREVIOUS.from(plain.token())));
      }
    }
  }

  @Test
  void watchBeginsAfterAWriteInFlightThatHasNotRecordedItsPreviousValue() {
    try (EmbeddedKv kv = open()) {
      Keyspace prices = kv.keyspace("prices");
      prices.put(KEY, utf8("1"));
      prices.watch(KeyRange.all()).close();
      CompletableFuture<Boolean> isWriting = new CompletableFuture<>();
      CompletableFuture<Boolean> mayWrite = new CompletableFuture<>();
      beforeWrite =
          () -> {
            isWriting.complete(true);
            mayWrite.join();
          };
      CompletableFuture<?> inFlight = prices.async().put(KEY, utf8("2"));
      isWriting.join();

      CompletableFuture<Response.Changes> begun =
          new EmbeddedWatches(kv.store())
              .ask(new Request.Watch("prices", KeyRange.all(), Bytes.EMPTY, true, 0));
      mayWrite.complete(true);
      inFlight.join();
      String token = WatchToken.NOW.after(begun.join()).text();
      prices.put(KEY, utf8("3"));

      try (Watch watch = prices.watch(KeyRange.all(), PREVIOUS.from(token))) {
        assertThat(watch.next(TIMEOUT).orElseThrow().previous()).contains(utf8("2"));
      }
    }
  }
}
