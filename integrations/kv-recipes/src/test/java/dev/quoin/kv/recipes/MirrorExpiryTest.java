package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mirror's client has a wall clock that is decades behind that of the simulated nodes. */
@Tag("simulation")
class MirrorExpiryTest {
  private static final Bytes LISTED = utf8("listed");
  private static final Bytes WATCHED = utf8("watched");
  private static final Bytes VALUE = utf8("1");

  /** There are more nodes than replicas, so some changes come from another node. */
  private final Testbed testbed = Testbed.start(SimulationOptions.defaults().nodes(5), 1);

  private final Testbed.ClientProcess reader = testbed.startProcess(transport -> transport);
  private final Kv kv = testbed.startProcess(transport -> transport).kv();
  private final Keyspace tokens = kv.keyspace("tokens");
  private final List<Bytes> removals = new ArrayList<>();

  @AfterEach
  void stop() {
    testbed.close();
  }

  private Mirror<Bytes, Bytes> start(Keyspace source) {
    Mirror<Bytes, Bytes> mirror =
        Mirror.of(source, KeyRange.all())
            .platform(reader.platform())
            .onChange((key, value) -> {
              if (value.isEmpty()) {
                removals.add(key);
              }
            })
            .start();
    testbed.until("the listing", mirror::isCurrent);
    return mirror;
  }

  @Test
  void entriesExpireOnTimeWhileTheStoreIsUnreachable() {
    Expiry expiry = Expiry.after(Duration.ofSeconds(20));
    tokens.put(LISTED, VALUE, expiry);
    try (Mirror<Bytes, Bytes> mirror = start(reader.kv().keyspace("tokens"))) {
      tokens.put(WATCHED, VALUE, expiry);
      testbed.run(Duration.ofSeconds(15));
      assertThat(mirror.asMap()).containsOnlyKeys(LISTED, WATCHED);
      assertThat(mirror.isCurrent()).as("a quiet range is current").isTrue();

      testbed.cluster().nodes().forEach(testbed.cluster()::kill);
      testbed.run(Duration.ofSeconds(6));
      assertThat(mirror.asMap()).isEmpty();
      assertThat(mirror.asMap().keySet().iterator()).isExhausted();
      assertThat(mirror.asMap().get(WATCHED)).isNull();
      testbed.until("the listener", () -> removals.size() == 2);
    }
  }

  @Test
  void mirrorThatGetsOldChangesIsNotCurrent() {
    tokens.put(LISTED, VALUE);
    AtomicBoolean isBusy = new AtomicBoolean(true);
    try (Mirror<Bytes, Bytes> mirror =
        Mirror.of(reader.kv().keyspace("tokens"), KeyRange.prefix(WATCHED))
            .platform(reader.platform())
            .onChange((_, _) -> testbed.run(Duration.ofSeconds(isBusy.getAndSet(false) ? 10 : 1)))
            .start()) {
      testbed.until("the listing", mirror::isCurrent);
      tokens.put(WATCHED, VALUE);
      testbed.until("the first change", () -> mirror.asMap().size() == 1);
      tokens.put(WATCHED.concat(VALUE), VALUE);

      testbed.until("the late change", () -> mirror.asMap().size() == 2);
      assertThat(mirror.isCurrent()).isFalse();
      testbed.until("the mirror to catch up", mirror::isCurrent);
    }
  }

  @Test
  void entryThatIsRenewedWhileTheListenerBlocksStays() {
    Expiry expiry = Expiry.after(Duration.ofSeconds(3));
    tokens.put(LISTED, VALUE, expiry);
    AtomicReference<Mirror<Bytes, Bytes>> started = new AtomicReference<>();
    List<Boolean> wasShown = new ArrayList<>();
    try (Mirror<Bytes, Bytes> mirror =
        Mirror.of(reader.kv().keyspace("tokens"), KeyRange.all())
            .platform(reader.platform())
            .onChange((key, value) -> {
              if (value.isEmpty()) {
                removals.add(key);
              }
              for (int i = 0; key.equals(WATCHED) && i < 8; i++) {
                tokens.put(LISTED, VALUE, expiry);
                testbed.run(Duration.ofSeconds(1));
                wasShown.add(started.get().asMap().containsKey(LISTED));
              }
            })
            .start()) {
      started.set(mirror);
      testbed.until("the listing", mirror::isCurrent);
      tokens.put(WATCHED, VALUE);
      testbed.until("the mirror to catch up", () -> wasShown.size() == 8 && mirror.isCurrent());

      assertThat(wasShown).containsOnly(true);
      assertThat(mirror.asMap()).containsKey(LISTED);
      assertThat(removals).isEmpty();

      testbed.run(Duration.ofMillis(2_500));
      assertThat(mirror.asMap()).containsOnlyKeys(WATCHED);
      testbed.until("the listener", () -> removals.equals(List.of(LISTED)));
    }
  }

  @Test
  void entriesOfALeaseStayUntilItEnds() {
    Lease lease = kv.lease(Duration.ofSeconds(6));
    lease.put("tokens", LISTED, VALUE);
    try (Mirror<Bytes, Bytes> mirror = start(reader.kv().keyspace("tokens"))) {
      lease.put("tokens", WATCHED, VALUE);
      testbed.run(Duration.ofSeconds(20));
      assertThat(mirror.asMap()).containsOnlyKeys(LISTED, WATCHED);
      assertThat(removals).isEmpty();

      lease.close();
      testbed.until("the listener", () -> removals.size() == 2);
      assertThat(mirror.asMap()).isEmpty();
    }
  }

  @Test
  void mirrorFollowsAClusterBeforeItsUpgradeAndGetsExpiriesAfterIt() {
    Keyspace real = reader.kv().keyspace("tokens");
    AtomicBoolean isUpgraded = new AtomicBoolean();
    Consumer<Request.Watch> upgrading =
        poll -> {
          if (poll.withExpiries() && !isUpgraded.get()) {
            throw KvException.notApplied(ErrorCode.UNSUPPORTED, "the upgrade is not finished");
          }
        };
    tokens.put(LISTED, VALUE, Expiry.after(Duration.ofSeconds(70)));
    try (Mirror<Bytes, Bytes> mirror = start(LosingHistory.checking(real, upgrading, _ -> {}))) {
      tokens.put(WATCHED, VALUE);
      testbed.until("the change", () -> mirror.asMap().size() == 2);

      isUpgraded.set(true);
      testbed.run(Duration.ofSeconds(65));
      testbed.cluster().nodes().forEach(testbed.cluster()::kill);
      testbed.run(Duration.ofSeconds(6));
      assertThat(mirror.asMap()).containsOnlyKeys(WATCHED);
    }
  }
}
