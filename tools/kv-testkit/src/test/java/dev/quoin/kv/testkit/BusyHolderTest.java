package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A holder keeps its lock while its own continuations queue for longer than its lease lasts. */
@Tag("integration")
class BusyHolderTest {
  private static final Duration LEASE = Duration.ofSeconds(3);

  @Test
  void embeddedHolderKeepsItsLock(@TestKv Kv kv) {
    work(kv);
  }

  @Test
  void remoteHolderKeepsItsLock(@TestKv(cluster = true) Kv kv) {
    work(kv);
  }

  private static void work(Kv kv) {
    Keyspace rows = kv.keyspace("rows");
    rows.put(utf8("row"), utf8("value"));
    try (Lease lease = kv.lease(LEASE);
        Hold hold = lease.lock("job").lock(Duration.ofSeconds(30))) {
      long endNanos = System.nanoTime() + 2 * LEASE.toNanos();
      // Each continuation is too short for the store to add a thread.
      Runnable step =
          () -> LockSupport.parkNanos(Math.min(2_000_000, endNanos - System.nanoTime()));
      IntStream.range(0, 10_000)
          .mapToObj(i -> rows.async().get(utf8("row")).thenRun(step))
          .toList()
          .forEach(CompletableFuture::join);

      assertThat(hold.isValid()).isTrue();
    }
  }
}
