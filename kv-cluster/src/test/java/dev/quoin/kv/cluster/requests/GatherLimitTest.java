package dev.quoin.kv.cluster.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GatherLimitTest {
  private final AtomicLong reserved = new AtomicLong();
  private final GatherLimit limit = new GatherLimit(() -> 1_000, reserved, 1_000);
  private final List<CompletableFuture<List<Answer>>> running = new ArrayList<>();

  private CompletableFuture<List<Answer>> read() {
    return limit.run(() -> {
      CompletableFuture<List<Answer>> read = new CompletableFuture<>();
      running.add(read);
      return read;
    });
  }

  private void completeOne(int bytes) {
    Entry entry = new Entry(Bytes.EMPTY, Bytes.copyOf(new byte[bytes]), new Version(1, 0));
    running
        .remove(0)
        .complete(List.of(new Answer(new Response.Page(List.of(entry), false), ReadToken.NOTHING)));
  }

  @Test
  void readMemoryLimiterAllowsMoreConcurrentReadsWhenResultsAreSmall() {
    for (int i = 0; i < 1_000; i++) {
      var _ = read();
    }
    assertThat(running).hasSize(1);
    for (int i = 0; i < 50; i++) {
      completeOne(100);
    }
    assertThat(running).hasSize(10);
    for (int i = 0; i < 20; i++) {
      completeOne(5_000);
    }
    assertThat(running).as("one read always runs").hasSize(1);
  }

  @Test
  void readMemoryLimiterRunsTheNextReadAfterAReadThrows() {
    assertThat(
            limit.run(() -> {
              throw new IllegalStateException();
            }))
        .isCompletedExceptionally();
    CompletableFuture<List<Answer>> next = read();
    completeOne(1);
    assertThat(next).isCompleted();
  }

  @Test
  void readMemoryLimiterStillRunsOneReadAtATimeWhenSharedMemoryIsExhausted() {
    var _ = new GatherLimit(() -> 1_000, reserved, 1_000).run(CompletableFuture::new);
    for (int i = 0; i < 50; i++) {
      var _ = read();
    }
    while (!running.isEmpty()) {
      assertThat(running).hasSize(1);
      completeOne(100);
    }
    assertThat(reserved).hasValue(1_000);
  }
}
