package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read of several shards counts its values while the shards are reading them. */
class GatheredReadsTest {
  private static final List<Bytes> KEYS =
      IntStream.range(0, 40).mapToObj(i -> utf8("k" + i)).toList();

  private final WorkingMemory memory = new WorkingMemory(4 << 20);
  private ClusterFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new ClusterFixture(directory);
    fixture.cluster.workingMemory = memory;
    Bytes value = Bytes.copyOf(new byte[1_000_000]);
    KEYS.forEach(key -> fixture.call(new Request.Put("default", key, value, PutOptions.ALWAYS)));
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(memory.reserve().tryGrowTo(Long.MAX_VALUE / 2)).as("the excess is free").isTrue();
    assertThat(memory.reserve().tryGrowTo(4 << 20)).as("the limit is free").isTrue();
  }

  private static Request getAll(int keys) {
    return new Request.GetAll("default", KEYS.subList(0, keys), ReadOptions.DEFAULT);
  }

  private long entriesReturned() {
    return fixture.cluster.shards.values().stream().mapToLong(shard -> shard.entriesReturned).sum();
  }

  @Test
  void shardsStopReadingOnceTheirEntriesTogetherExceedAResponse() {
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, getAll(40)).code())
        .isEqualTo(ErrorCode.TOO_LARGE);

    assertThat(entriesReturned()).isBetween(1L, 16L);
    assertThat(((Response.Entries) fixture.call(getAll(16))).entries()).hasSize(16);
  }

  @Test
  void readIsOverloadedOnlyWhileAnotherCallExceedsTheMemory() {
    try (WorkingMemory.Reservation other = memory.reserve()) {
      other.growTo(16 << 20);

      assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, getAll(10)).code())
          .isEqualTo(ErrorCode.OVERLOADED);
      assertThat(((Response.Entries) fixture.call(getAll(3))).entries()).hasSize(3);
    }
    assertThat(((Response.Entries) fixture.call(getAll(10))).entries()).hasSize(10);
  }

  @Test
  void combinedGetsKeepOnlyWhatTheMemoryHasRoomFor() {
    List<Request> gets =
        KEYS.stream().<Request>map(key -> ClusterFixture.get("default", key.toUtf8())).toList();

    List<Response> responses = ((Response.Many) fixture.call(new Request.Many(gets))).responses();

    assertThat(responses.subList(0, 4)).hasOnlyElementsOfType(Response.Found.class);
    assertThat(responses.subList(4, 40)).hasOnlyElementsOfType(Response.Failed.class);
  }
}
