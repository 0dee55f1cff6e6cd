package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A constraint that every release declares holds while the version of its index changes. */
@Tag("simulation")
class UniqueVersionsTest {
  private static final Index<String, String> EXACT = Index.unique("mail", String.class, it -> it);
  private static final Index<String, String> ANY_CASE =
      Index.unique("mail", String.class, (String it) -> it.toLowerCase(Locale.ROOT)).version(2);

  /** Returns a store whose background work never runs. */
  private static RecordStore manual(Kv kv) {
    return RecordStore.of(kv, "shop")
        .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
  }

  private static Table<Long, String> users(RecordStore store, Index<String, String> index) {
    return store.table("users", Long.class, Codec.utf8(), index);
  }

  private static Table<Long, String> withBoth(RecordStore store) {
    return store.table("users", Long.class, Codec.utf8(), EXACT, ANY_CASE);
  }

  private static void fill(Table<Long, String> users, long from, long to) {
    users.insertAll(LongStream.range(from, to).mapToObj(id -> new Row<>(id, "u" + id)).toList());
  }

  @Test
  void raisedVersionRefusesOnlyNewValuesUntilItIsBuilt(@TestKv Kv kv) {
    Table<Long, String> old = users(manual(kv), EXACT);
    fill(old, 0, 1_001);
    Table<Long, String> users = users(manual(kv), ANY_CASE);

    assertThat(users.update(1L, String::toUpperCase)).contains("U1");
    users.put(2L, "u2");
    assertFails(ErrorCode.UNAVAILABLE, () -> users.insert(-1L, "u7"), "awaitIndexes", "both");
    assertFails(ErrorCode.UNAVAILABLE, () -> users.update(2L, row -> "u7"), "being built");
    assertFails(
        ErrorCode.UNAVAILABLE, () -> kv.inTransaction(tx -> users.in(tx).put(-1L, "u7")), "built");
    old.insert(-2L, "of the old release");
    assertThat(users.delete(3L)).isTrue();

    // Another object builds the index, so this one still remembers the build.
    users(manual(kv), ANY_CASE).awaitIndexes(MINUTE);
    users.insert(-1L, "new");
    assertFails(ErrorCode.CONDITION_FAILED, () -> users.insert(-3L, "U7"), "key 7");
  }

  @Test
  void raisedVersionOfASmallTableFailsNoWrite(@TestKv Kv kv) {
    fill(users(manual(kv), EXACT), 0, 999);
    Table<Long, String> users = users(manual(kv), ANY_CASE);

    users.insert(-1L, "new");

    assertFails(ErrorCode.CONDITION_FAILED, () -> users.insert(-2L, "U7"), "key 7");
  }

  @Test
  void firstUniqueVersionFailsNoWrite(@TestKv Kv kv) {
    fill(users(manual(kv), Index.of("mail", String.class, it -> it)), 0, 1_001);
    Table<Long, String> users = users(manual(kv), ANY_CASE);

    users.insert(-1L, "new");

    assertThat(users.get(-1L)).contains("new");
  }

  @Test
  void earlierVersionThatIsFarBehindAfterARollbackRefusesNewValues(@TestKv Kv kv) {
    Table<Long, String> old = users(manual(kv), EXACT);
    Table<Long, String> users = users(manual(kv), ANY_CASE);
    fill(old, 0, 1);
    users.awaitIndexes(MINUTE);
    fill(users, 1, 10_002);

    assertFails(ErrorCode.UNAVAILABLE, () -> old.insert(-1L, "u7"), "far behind");
    old.awaitIndexes(MINUTE);

    assertFails(ErrorCode.CONDITION_FAILED, () -> old.insert(-1L, "u7"), "key 7");
  }

  @Test
  void droppedVersionCountsOnlyDuringTheBuild(@TestKv Kv kv) {
    fill(users(manual(kv), EXACT), 0, 1_001);
    Table<Long, String> users = users(manual(kv), ANY_CASE);
    users.dropIndex("mail", 1);
    assertFails(ErrorCode.UNAVAILABLE, () -> users.insert(-1L, "u7"), "being built");
    users.awaitIndexes(MINUTE);
    fill(manual(kv).table("users", Long.class, Codec.utf8()), 2_000, 12_001);

    users.insert(-1L, "new");

    assertThat(users.get(-1L)).contains("new");
  }

  @Test
  void versionsThatTakeOneValueAtOnceConflict(@TestKv Kv kv) {
    Table<Long, String> old = users(manual(kv), EXACT);
    fill(old, 0, 1);
    Table<Long, String> users = users(manual(kv), ANY_CASE);
    users.awaitIndexes(MINUTE);
    // Both versions get notes, so that no further write changes the list of indexes.
    fill(old, 1, 2);
    fill(users, 2, 3);
    Kv overtaken = Intercepted.beforeEachCommit(kv, request -> old.put(10L, "ann"));

    assertFails(
        ErrorCode.CONDITION_FAILED,
        () -> users(manual(overtaken), ANY_CASE).put(11L, "ann"),
        "key 10");
  }

  /** The steps of "Change a unique index" in the guide. */
  @Test
  void changeThroughAReleaseWithBothVersionsFailsNoWriteOfASteadyLoad() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.tag());
        Application operator = new Application(cluster)) {
      fill(users(operator.store, EXACT), 0, 3_000);
      AtomicLong ids = new AtomicLong(3_000);
      List<Application> all = new ArrayList<>();
      List<AtomicBoolean> serving = new ArrayList<>();

      for (int process = 0; process < 6; process++) {
        Application application = new Application(cluster);
        all.add(application);
        Table<Long, String> users =
            switch (process / 2) {
              case 0 -> users(application.store, EXACT);
              case 1 -> withBoth(application.store);
              default -> users(application.store, ANY_CASE);
            };
        AtomicBoolean serves = new AtomicBoolean(true);
        serving.add(serves);
        long before = ids.get();
        // A failure of this task fails the test.
        application.repeat(20, serves::get, () -> register(users, ids.getAndIncrement()));
        cluster.runOnThread("start", () -> users.awaitIndexes(MINUTE));
        cluster.run(Duration.ofMillis(500));
        assertThat(ids.get()).isGreaterThan(before + 10);
        if (process >= 2) {
          serving.get(process - 2).set(false);
          cluster.run(Duration.ofMillis(500));
        }
      }
      Table<Long, String> users = users(operator.store, ANY_CASE);
      assertThat(users.dropIndex("mail", 1)).isTrue();
      cluster.run(Duration.ofMillis(500));
      serving.forEach(serves -> serves.set(false));
      cluster.run(Duration.ofSeconds(2));
      all.forEach(Application::close);

      assertThat(users.by(ANY_CASE).all().count()).isEqualTo(users.count()).isEqualTo(ids.get());
      assertThat(users.verify()).isEmpty();
    }
  }

  private static void register(Table<Long, String> users, long id) {
    users.insert(id, "u" + id);
    assertFails(ErrorCode.CONDITION_FAILED, () -> users.insert(-id, "u2999"), "key 2999");
  }
}
