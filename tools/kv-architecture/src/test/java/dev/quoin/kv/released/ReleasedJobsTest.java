package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.QueueCounts;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the queue that a killed process of preview 11 left, whose 50 jobs lacked space. */
@Tag("compatibility")
final class ReleasedJobsTest {
  /** The jobs have been due for a few minutes, or for a day. */
  @ParameterizedTest
  @ValueSource(strings = {"2027-01-04T01:40:00Z", "2027-01-05T01:40:00Z"})
  void jobsThatLackedSpaceRunOnce(Instant now, @TempDir Path directory) throws Exception {
    Release.ELEVENTH.unpack("records", directory);
    Queue<String> ran = new ConcurrentLinkedQueue<>();
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("records"))))) {
      WorkQueue<String> mails =
          RecordStore.of(kv, "shops", "acme")
              .withPlatform(new TestClock(now).platform())
              .queue("mails", Codec.utf8());
      try (Workers _ = mails.start(4, job -> ran.add(job.payload()))) {
        Awaits.until("an empty queue", () -> mails.counts().equals(new QueueCounts(0, 0, 0)));
      }
    }
    assertThat(ran)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 50).mapToObj(i -> "mail " + i).toList());
  }
}
