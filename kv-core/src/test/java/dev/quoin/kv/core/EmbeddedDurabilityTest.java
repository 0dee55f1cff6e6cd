package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The engine kits test an engine's durability. This tests that each kind of write requests it. */
class EmbeddedDurabilityTest {
  private static final String KEYSPACE = "k";
  private static final Bytes KEY = utf8("key");
  private static final Bytes NEW = utf8("2");
  private static final int POWER_LOSSES = 20;

  enum Write {
    PUT(kv -> kv.keyspace(KEYSPACE).put(KEY, NEW)),
    DELETE(kv -> kv.keyspace(KEYSPACE).delete(KEY)),
    DELETE_RANGE(kv -> kv.keyspace(KEYSPACE).deleteRange(KeyRange.all())),
    BATCH(kv -> kv.keyspace(KEYSPACE).batch(Batch.builder().put(KEY, NEW).build())),
    INCREMENT(kv -> kv.keyspace(KEYSPACE).increment(KEY, 1)),
    EXPIRE(kv -> kv.keyspace(KEYSPACE).expire(KEY, Expiry.after(Duration.ofDays(1)))),
    ASYNC_PUT(kv -> kv.keyspace(KEYSPACE).async().put(KEY, NEW).join()),
    TRANSACTION(kv ->
        kv.transact(tx -> {
          tx.put(KEYSPACE, KEY, NEW);
          return true;
        }));

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Consumer<Kv> call;

    Write(Consumer<Kv> call) {
      this.call = call;
    }
  }

  private record State(Optional<Entry> entry, Optional<Instant> expiry) {
    static State of(Kv kv) {
      return new State(kv.keyspace(KEYSPACE).get(KEY), kv.keyspace(KEYSPACE).expiry(KEY));
    }
  }

  private final CrashableFiles disk = new CrashableFiles();

  @ParameterizedTest
  @EnumSource
  void writeWithTheDefaultDurabilitySurvivesAPowerLoss(Write write) {
    State acknowledged = write(write, EmbeddedOptions.defaults().durability());
    assertThat(statesAfterPowerLosses()).containsOnly(acknowledged);
  }

  @ParameterizedTest
  @EnumSource
  void bufferedWriteCanBeLostInAPowerLoss(Write write) {
    State acknowledged = write(write, Durability.BUFFERED);
    assertThat(statesAfterPowerLosses()).anyMatch(state -> !state.equals(acknowledged));
  }

  /** Leaves the store open, because closing it would sync the write. */
  private State write(Write write, Durability durability) {
    Kv kv = open(disk, durability);
    kv.keyspace(KEYSPACE).put(KEY, utf8("1"));
    write.call.accept(kv);
    return State.of(kv);
  }

  private Stream<State> statesAfterPowerLosses() {
    return IntStream.range(0, POWER_LOSSES)
        .mapToObj(seed -> {
          try (Kv kv = open(disk.afterPowerLoss(seed), Durability.SYNC)) {
            return State.of(kv);
          }
        });
  }

  private static Kv open(CrashableFiles files, Durability durability) {
    Platform platform = Platform.system().withFiles(files);
    return EmbeddedKv.open(
        ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE),
        EmbeddedOptions.defaults().durability(durability));
  }
}
