package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Route;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mirror follows random writes through faults, splits, lost history and drops. */
@Tag("simulation")
class MirrorSearchTest {
  private static final String NAME = "mirrored";

  @Test
  void mirrorEndsEqualToTheStoreForOneSeed() {
    mirrorEndsEqualToTheStore(1);
  }

  @SeedSearch(seeds = 30)
  void mirrorEndsEqualToTheStore(long seed) {
    try (Testbed testbed = Testbed.start(SimulationOptions.defaults(), seed)) {
      SplittableRandom random = testbed.newRandom();
      Testbed.ClientProcess reader = testbed.startProcess(transport -> transport);
      SplittableRandom losses = random.split();
      CheckedMirror mirror =
          new CheckedMirror(
              LosingHistory.of(reader.kv().keyspace(NAME), () -> losses.nextInt(40) == 0),
              reader.platform());
      Kv kv = testbed.startProcess(transport -> transport).kv();
      AtomicBoolean isOver = new AtomicBoolean();
      testbed
          .cluster()
          .thread(
              "writer",
              () -> {
                for (int step = 0; !isOver.get(); step++) {
                  write(kv, step, random);
                  testbed.run(Duration.ofMillis(random.nextInt(40)));
                }
              });

      testbed.runWithPartitionsAndSplits(Duration.ofSeconds(8));
      reader.pause();
      testbed.cluster().nodes().forEach(testbed.cluster()::kill);
      testbed.cluster().nodes().forEach(testbed.cluster()::restart);
      testbed.run(Duration.ofSeconds(random.nextInt(4)));
      reader.resume();
      testbed.run(Duration.ofMillis(random.nextInt(3_000)));
      isOver.set(true);
      testbed.cluster().join();
      testbed.run(Duration.ofSeconds(20));
      testbed.until("the mirror to be current", mirror::isCurrent);

      assertThat(mirror.difference(kv.keyspace(NAME))).isEmpty();

      stopStoreBehindSlowListener(testbed, kv, mirror);
      testbed.run(Duration.ofSeconds(20));
      testbed.until("the mirror to be current again", mirror::isCurrent);
      assertThat(mirror.difference(kv.keyspace(NAME))).isEmpty();
      mirror.close();
    }
  }

  /** The changes that the mirror has already fetched are no sign of life of the store. */
  private static void stopStoreBehindSlowListener(Testbed testbed, Kv kv, CheckedMirror mirror) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 10; i++) {
      batch.put(utf8("{backlog}" + i), utf8("0"));
    }
    kv.dropKeyspace(NAME);
    kv.createKeyspace(NAME, Route.tag());
    kv.keyspace(NAME).put(utf8("first"), utf8("0"));
    testbed.until("the mirror to list the keyspace", () -> mirror.shows(utf8("first")));
    mirror.slowDown(() -> testbed.run(Duration.ofSeconds(1)));
    kv.keyspace(NAME).batch(batch.build());
    testbed.until("the mirror to get the batch", () -> mirror.shows(utf8("{backlog}0")));
    testbed.cluster().nodes().forEach(testbed.cluster()::kill);
    testbed.run(Duration.ofSeconds(4));
    assertThat(mirror.isCurrent()).as("is current without its store").isFalse();
    testbed.cluster().nodes().forEach(testbed.cluster()::restart);
  }

  private static void write(Kv kv, int step, SplittableRandom random) {
    Keyspace keyspace = kv.keyspace(NAME);
    Bytes key = utf8("k" + random.nextInt(30));
    int choice = random.nextInt(100);
    try {
      if (choice < 3) {
        kv.dropKeyspace(NAME);
        kv.createKeyspace(NAME, Route.whole());
      } else if (choice < 25) {
        keyspace.delete(key);
      } else if (choice < 30) {
        keyspace.batch(Batch.builder().put(key, utf8("first")).put(key, utf8("v" + step)).build());
      } else if (choice < 40) {
        keyspace.put(key, utf8("brief" + step), Expiry.after(Duration.ofMillis(500)));
      } else {
        keyspace.put(key, utf8("v" + step));
      }
    } catch (KvException e) {
      // Whether or not the write took effect, the mirror must agree with the store.
      assertThat(e.code()).isNotEqualTo(ErrorCode.INTERNAL);
    }
  }
}
