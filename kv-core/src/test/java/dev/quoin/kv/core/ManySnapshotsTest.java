package dev.quoin.kv.core;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens to further reads while an embedded store has as many snapshots as it allows. */
@Timeout(120)
class ManySnapshotsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Request OPEN =
      new Request.OpenSnapshot(
          List.of(new Request.OpenSnapshot.Part("orders", KeyRange.all())), HOUR.toMillis());

  @TempDir Path directory;
  private EmbeddedKv kv;
  private EmbeddedSnapshots snapshots;
  private final List<Bytes> open = new ArrayList<>();
  private final Queue<Object> results = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void takeEveryPlace() {
    kv = EmbeddedKv.open(Stores.engine(directory), EmbeddedOptions.defaults().timeout(HOUR));
    snapshots = new EmbeddedSnapshots(kv.store());
    for (int i = 0; i < 128; i++) {
      open.add(((Response.SnapshotOpened) snapshots.execute(OPEN, HOUR)).snapshot());
    }
  }

  @AfterEach
  void close() {
    kv.close();
  }

  private Thread reader(int number) throws Exception {
    Thread thread =
        Thread.startVirtualThread(() -> {
          try {
            var _ = kv.read(Set.of("orders"), _ -> results.add(number));
          } catch (KvException e) {
            results.add(e.code());
          }
        });
    Awaits.until(() -> thread.getState() == Thread.State.TIMED_WAITING || !thread.isAlive());
    return thread;
  }

  @Test
  void callersWaitInOrderAndOneThatIsInterruptedLeaves() throws Exception {
    List<Thread> readers = List.of(reader(0), reader(1), reader(2), reader(3));
    assertThat(results).isEmpty();

    readers.getFirst().interrupt();
    readers.getFirst().join();
    snapshots.execute(new Request.CloseSnapshot(open.getFirst()), HOUR);
    for (Thread reader : readers) {
      reader.join();
    }

    assertThat(results).containsExactly(ErrorCode.CANCELLED, 1, 2, 3);
    assertThat(kv.store().snapshots.size()).isEqualTo(127);
  }

  /** Opens reads within each other until one fails, and returns their number. */
  private int nest() {
    try {
      return kv.read(Set.of("orders"), _ -> 1 + nest());
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
      return 0;
    }
  }

  @Test
  void readWithinAReadHasFurtherPlacesAndNeverWaits() throws Exception {
    snapshots.execute(new Request.CloseSnapshot(open.getFirst()), HOUR);
    List<Thread> waiting = new ArrayList<>();

    int depth =
        kv.read(
            Set.of("orders"),
            _ -> {
              waiting.add(assertDoesNotThrow(() -> reader(0)));
              return nest();
            });

    assertThat(depth).isEqualTo(128);
    waiting.getFirst().join();
    assertThat(results).containsExactly(0);
  }

  @Test
  void callerFailsAtItsTimeout() {
    assertFails(ErrorCode.OVERLOADED, () -> snapshots.execute(OPEN, Duration.ofMillis(20)));
  }

  @Test
  void requestOfAClientIsRejectedWithoutWaiting() {
    RequestContext context = RequestContext.until(kv.store().clock.nanos() + HOUR.toNanos());

    assertFails(ErrorCode.OVERLOADED, () -> snapshots.execute(context, OPEN));
  }

  @Test
  void closingTheStoreEndsEveryWait() throws Exception {
    List<Thread> readers = List.of(reader(0), reader(1));

    kv.close();
    for (Thread reader : readers) {
      reader.join();
    }

    assertThat(results).containsExactly(ErrorCode.CLOSED, ErrorCode.CLOSED);
  }
}
