package dev.quoin.kv.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.internal.FakeClock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests backups of live data beside appends that never stop, to a table in the middle of a
 * keyspace. Time passes only while the backup pauses or writes a file.
 */
@Tag("extended")
class PaceTest extends BackupFixture {
  private static final int MIB = 1 << 20;
  private static final int EVENT_BYTES = 16 << 10;
  private static final Bytes EVENT = Bytes.copyOf(new byte[EVENT_BYTES]);
  private static final int FIRST_EVENTS = 2 * MIB / EVENT_BYTES;
  private static final int OTHER_ROWS = 6 * MIB / EVENT_BYTES;

  /** Ends a test whose backup would run forever. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private final FakeClock time = new FakeClock();
  private EmbeddedKv busy;
  private Keyspace shop;
  private Backups location;
  private long events;
  private double dueEvents;
  private double appendedMibPerSecond;
  private Duration elapsed = Duration.ZERO;

  @BeforeEach
  void fillEightMebibytes() {
    time.setWallMillis(clock.wallMillis() - Duration.ofHours(1).toMillis());
    Platform standing = Platform.system().withClock(time);
    busy = EmbeddedKv.open(engine(), EmbeddedOptions.defaults().platform(standing));
    shop = busy.keyspace("shop");
    for (int i = 0; i < OTHER_ROWS; i++) {
      shop.put(utf8((i < OTHER_ROWS / 4 ? "accounts/" : "orders/") + i), EVENT);
    }
    while (events < FIRST_EVENTS) {
      append();
    }
    time.advance(Duration.ofSeconds(1));
    location = backups(standing.withScheduler(new PassingScheduler()));
  }

  @AfterEach
  void closeStore() {
    location.close();
    busy.close();
  }

  /** Adds an event, and counts it in a key before its table and in one behind it. */
  private void append() {
    Bytes count = utf8(String.valueOf(++events));
    shop.batch(
        Batch.builder()
            .put(utf8("a"), count)
            .put(utf8("events/%09d".formatted(events)), EVENT)
            .put(utf8("z"), count)
            .build());
  }

  private void pass(Duration step) {
    time.advance(step);
    elapsed = elapsed.plus(step);
    assertThat(elapsed).as("the duration of the backup").isLessThan(LIMIT);
    dueEvents += step.toNanos() / 1e9 * appendedMibPerSecond * MIB / EVENT_BYTES;
    for (; dueEvents >= 1; dueEvents--) {
      append();
    }
  }

  private void backUp(Export source, double appends, double locationMibPerSecond) {
    appendedMibPerSecond = appends;
    // A file of rows holds 2 MiB.
    Duration perFile = Duration.ofNanos((long) (2e9 / locationMibPerSecond));
    beforeWrite = name -> pass(name.endsWith(".rows") ? perFile : Duration.ZERO);
    BackupRun.run(source, location.repository(), MIB, true, () -> {});
  }

  private void assertOneMomentIsRestored() {
    try (EmbeddedKv copy = restored(backups.latest())) {
      Keyspace restored = copy.keyspace("shop");
      long count = restored.count(KeyRange.prefix(utf8("events/")));
      assertThat(count).isGreaterThan(FIRST_EVENTS);
      assertThat(restored.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("" + count));
      assertThat(restored.get(utf8("z")).orElseThrow().value()).isEqualTo(utf8("" + count));
      assertThat(restored.count(KeyRange.all())).isEqualTo(count + OTHER_ROWS + 2);
    }
  }

  @Test
  void appendsAboveTheRateNeitherProlongTheBackupNorLiftTheRate() {
    backUp(StoreExport.live(busy), 2, 100);

    assertThat(elapsed).isBetween(Duration.ofSeconds(7), Duration.ofSeconds(9));
    assertThat(warnings).isEmpty();
    assertOneMomentIsRestored();
  }

  @Test
  void backupThatBarelyKeepsUpWarnsOnceAndEnds() {
    backUp(StoreExport.live(busy), 1, 2.5);

    assertThat(warnings).singleElement().asString().contains("cannot keep up", "most of its time");
    assertOneMomentIsRestored();
  }

  @Test
  @Tag("integration")
  void backupThatNeverPassesTheWriterStartsAgainFromASnapshot() {
    backUp(behindTheWriter(true), 0, 100);

    assertThat(elapsed).isGreaterThan(Duration.ofMinutes(10));
    assertThat(warnings).last().asString().contains("outrun", "starting again from a snapshot");
    assertOneMomentIsRestored();
  }

  @Test
  @Tag("integration")
  void withoutSnapshotsSuchABackupFailsAndLeavesNoFiles() {
    assertFails(
        ErrorCode.UNAVAILABLE, "writes outrun it", () -> backUp(behindTheWriter(false), 0, 100));
    assertThat(files(Repository.DATA)).isEmpty();
  }

  @Test
  void entriesThatAreDatedFarAheadAreStillReadAtTheRate() {
    Pace pace = new Pace(location.repository(), MIB, 0);
    time.setWallMillis(0);
    Export source = StoreExport.live(busy);
    int keyspace = source.layout().routes().get("shop").number();

    for (int i = 0; i < 9; i++) {
      pace.page(() -> source.scan(0, keyspace, null, 0, 0));
    }

    assertThat(elapsed).isGreaterThan(Duration.ofMillis(1_500));
  }

  @Test
  void backupRidesOutTenMinutesOfNewWrites() {
    Pace pace = new Pace(location.repository(), MIB, time.wallMillis() - 1);
    shop.deleteRange(KeyRange.all());
    for (int i = 0; i < FIRST_EVENTS; i++) {
      append();
    }
    Export source = StoreExport.live(busy);
    Export.Entries page = source.scan(0, source.layout().routes().get("shop").number(), null, 0, 0);
    Runnable oneSecond =
        () -> {
          time.advance(Duration.ofSeconds(1));
          pace.page(() -> page);
        };

    for (int seconds = 0; seconds <= 600; seconds++) {
      oneSecond.run();
    }

    assertThat(warnings).singleElement().asString().contains("cannot keep up");
    assertFails(ErrorCode.UNAVAILABLE, "nothing but new writes", oneSecond);
  }

  /** Runs the appends of a pause instead of waiting. */
  private final class PassingScheduler implements Scheduler {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Scheduler.Cancellable schedule(Runnable task, Duration delay) {
      pass(delay);
      task.run();
      return () -> {};
    }
  }

  /**
   * Returns the live store, with a scan that reads the newest events one at a time. After each, the
   * writer appends another one, and a poll for the changes takes a second.
   */
  private Export behindTheWriter(boolean hasSnapshots) {
    Export store = StoreExport.live(busy);
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("hold") && !hasSnapshots) {
            throw KvException.notApplied(ErrorCode.UNSUPPORTED, "a cluster holds no snapshot");
          } else if (method.getName().equals("changes")) {
            pass(Duration.ofSeconds(1));
          }
          Object result = method.invoke(store, arguments);
          return method.getName().equals("scan")
              ? upToTheNewestEvent((Export.Entries) result)
              : result;
        };
    return (Export)
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Export.class}, handler);
  }

  private Export.Entries upToTheNewestEvent(Export.Entries page) {
    Bytes newest = utf8("events/%09d".formatted(events));
    int count = page.entries().stream().map(Export.Scanned::key).toList().indexOf(newest) + 1;
    if (count == 0) {
      return page;
    }
    pass(ChangeCapture.POLL);
    append();
    return new Export.Entries(
        page.entries().subList(0, count), KeyRange.after(newest), (long) count * EVENT_BYTES);
  }
}
