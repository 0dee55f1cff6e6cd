package dev.quoin.kv.internal.call;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.call.PostponedReads.Read;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostponedReadsTest {
  /** One connection may hold four responses of this size, and all together six. */
  private static final int BYTES = 1 << 20;

  private static final Bytes KEY = Bytes.utf8("k");
  private static final Request GET = new Request.Get("pages", KEY, ReadOptions.DEFAULT);
  private static final Request DELETE = new Request.Delete("pages", KEY, DeleteOptions.ALWAYS);

  private final PostponedReads.Limit limit = new PostponedReads.Limit(6 * BYTES);
  private final PostponedReads reads = new PostponedReads(limit);
  private final List<Read> repeated = new ArrayList<>();

  /** Offers responses, lets the others wait, and returns those that were kept. */
  private List<Read> offer(PostponedReads connection, int count, long bytes) {
    List<Read> kept = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Read read = requireNonNull(connection.newRead(GET));
      if (read.tryKeep(bytes)) {
        kept.add(read);
      } else {
        read.await(() -> repeated.add(read));
      }
    }
    return kept;
  }

  @Test
  void noWriteAndNoReadOfALeaseCanBePostponed() {
    assertThat(
            List.of(
                DELETE,
                new Request.Many(List.of(GET, DELETE)),
                new Request.Transact(List.of(), List.of(GET, DELETE), List.of()),
                new Request.Transact(List.of(), List.of(GET), List.of(DELETE)),
                new Request.Get(Leases.KEYSPACE, KEY, ReadOptions.DEFAULT)))
        .allMatch(request -> reads.newRead(request) == null);
    assertThat(
            List.of(
                new Request.Load("pages", KEY),
                new Request.Many(List.of(GET)),
                new Request.Transact(List.of(), List.of(GET), List.of())))
        .allMatch(request -> reads.newRead(request) != null);
  }

  @Test
  void readsAreRepeatedOnlyAsFarAsTheirResponsesFit() {
    List<Read> kept = offer(reads, 7, BYTES);
    assertThat(kept).hasSize(4);
    assertThat(repeated).isEmpty();
    assertThat(reads.isBackedUp()).isTrue();

    kept.get(0).release();
    kept.get(0).release();

    assertThat(repeated).hasSize(1);
    assertThat(repeated.get(0).tryKeep(BYTES + 100)).as("a value that grew a little").isTrue();
  }

  @Test
  void valueThatHasGrownMuchWaitsAgain() {
    List<Read> kept = offer(reads, 5, BYTES);
    kept.get(0).release();

    assertThat(repeated.get(0).tryKeep(3 * BYTES)).isFalse();
  }

  @Test
  void connectionGetsOneResponseOfAnySizeWhileOthersHoldAllRoom() {
    offer(reads, 4, BYTES);
    assertThat(offer(new PostponedReads(limit), 2, BYTES)).hasSize(2);

    List<Read> kept = offer(new PostponedReads(limit), 3, 16 * BYTES);
    assertThat(kept).hasSize(1);
    kept.get(0).release();
    assertThat(repeated).hasSize(1);
  }

  @Test
  void smallerResponsesDoNotStarveALargeOne() {
    List<Read> kept = offer(reads, 1, BYTES);
    assertThat(offer(reads, 1, 16 * BYTES)).isEmpty();
    assertThat(offer(reads, 1, BYTES)).isEmpty();

    kept.get(0).release();
    assertThat(repeated).hasSize(1);
    assertThat(repeated.get(0).tryKeep(16 * BYTES)).isTrue();
  }

  @Test
  void releasedReadIsNotRepeated() {
    List<Read> kept = offer(reads, 4, BYTES);
    Read cancelled = requireNonNull(reads.newRead(GET));
    assertThat(cancelled.tryKeep(BYTES)).isFalse();
    cancelled.await(() -> repeated.add(cancelled));

    cancelled.release();
    kept.forEach(Read::release);

    assertThat(repeated).isEmpty();
    assertThat(offer(reads, 4, BYTES)).hasSize(4);
    assertThat(reads.isBackedUp()).isFalse();
  }
}
