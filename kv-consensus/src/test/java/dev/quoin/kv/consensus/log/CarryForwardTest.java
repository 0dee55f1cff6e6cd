package dev.quoin.kv.consensus.log;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.LogWorld.Seen;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Making room at the beginning of the log. */
class CarryForwardTest {
  @TempDir Path scratch;

  private final FaultyFiles files = new FaultyFiles(Platform.system().files());
  private LogWorld world;

  @BeforeEach
  void open() {
    world = new LogWorld(files, scratch.resolve("log"));
  }

  @AfterEach
  void close() {
    files.heal();
    world.close();
  }

  private void reopen() {
    close();
    open();
  }

  private GroupLog group(long number) {
    return world.log.group(number);
  }

  private static Bytes data(long index) {
    return utf8("entry " + index + " ".repeat(180));
  }

  private static void append(GroupLog group, int term, long from, long to) {
    for (long index = from; index <= to; index++) {
      group.append(index, term, 1, data(index));
    }
  }

  private static SnapshotMetadata mark(long index, int term) {
    return new SnapshotMetadata(index, term, utf8("members"), List.of(utf8("chunk"), Bytes.EMPTY));
  }

  private static void refused(ErrorCode code, ThrowingCallable call, String why) {
    assertThatThrownBy(call)
        .isInstanceOf(KvException.class)
        .hasMessageContaining(why)
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(code);
  }

  @Test
  void aQuietGroupPinsNothing() {
    group(1).saveIdentity(utf8("quiet"));
    group(1).saveTerm(4, utf8("vote"));
    append(group(1), 4, 1, 3);
    Seen quiet = world.seen().get(1L);
    for (long index = 1; index <= 2000; index++) {
      append(group(2), 1, index, index);
      if (index % 10 == 0) {
        group(2).saveSnapshotMetadata(mark(index, 1));
        group(2).appliedDurably(index);
        world.carryAll();
        assertThat(world.log.bytes()).isLessThan(2 * LogWorld.TARGET_BYTES);
        assertThat(world.physical.diskBytes())
            .isLessThan(2 * LogWorld.TARGET_BYTES + 8 * LogWorld.FILE_BYTES);
      }
    }
    assertThat(world.seen().get(1L)).isEqualTo(quiet);
    reopen();
    assertThat(world.seen().get(1L)).isEqualTo(quiet);
  }

  @Test
  void whatNobodyAppliedIsCarriedOnlyWhereItPays() {
    append(group(1), 1, 1, 200);
    long first = world.physical.firstPosition();
    world.carryAll();
    assertThat(world.physical.firstPosition()).isEqualTo(first);
    append(group(2), 1, 1, 600);
    group(2).saveSnapshotMetadata(mark(600, 1));
    group(2).appliedDurably(600);
    world.carryAll();
    assertThat(world.physical.firstPosition()).isGreaterThan(first);
    assertThat(world.log.bytes()).isLessThan(4 * 200 * 230L);
    assertThat(group(1).entries(1, 200).map(LoggedEntry::data))
        .containsExactlyElementsOf(
            LongStream.rangeClosed(1, 200).mapToObj(CarryForwardTest::data).toList());
    Map<Long, Seen> seen = world.seen();
    reopen();
    assertThat(world.seen()).isEqualTo(seen);
  }

  @Test
  void aFailureWhileRoomIsMadeStopsTheLog() {
    append(group(1), 1, 1, 1);
    append(group(2), 1, 1, 200);
    group(2).saveSnapshotMetadata(mark(200, 1));
    group(2).appliedDurably(200);
    files.fail(FileOperation.SYNC);
    refused(ErrorCode.IO_ERROR, world::carryAll, "injected");
    files.heal();
    refused(ErrorCode.IO_ERROR, world::carryAll, "an earlier write failed");
    assertThat(world.failures).hasSize(1);
    reopen();
    world.carryAll();
    assertThat(group(1).entry(1).data()).isEqualTo(data(1));
  }

  @Test
  void entriesAreReadWhileTheyAreCarried() throws Exception {
    append(group(1), 1, 1, 5);
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    CountDownLatch reading = new CountDownLatch(1);
    GroupLog read = group(1);
    Thread reader =
        new Thread(
            () -> {
              try {
                while (!done.get()) {
                  for (long index = 1; index <= 5; index++) {
                    assertThat(read.entry(index).data()).isEqualTo(data(index));
                  }
                  reading.countDown();
                }
              } catch (Throwable e) {
                failure.set(e);
                reading.countDown();
              }
            });
    reader.start();
    reading.await();
    long first = world.physical.firstPosition();
    for (long index = 1; index <= 3000; index++) {
      append(group(2), 1, index, index);
      if (index % 50 == 0) {
        group(2).saveSnapshotMetadata(mark(index, 1));
        group(2).appliedDurably(index);
        world.carryAll();
      }
    }
    done.set(true);
    reader.join();
    assertThat(failure.get()).isNull();
    assertThat(world.physical.firstPosition()).isGreaterThan(first);
  }

  @Test
  void groupsWriteWhileTheyAreCarried() throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.next("groupsWriteWhileTheyAreCarried"));
    LogModel model = new LogModel(Map.of());
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread writer =
        new Thread(
            () -> {
              try {
                for (int step = 0; step < 6000; step++) {
                  model.draw(random).on(world.log);
                }
              } catch (Throwable e) {
                failure.set(e);
              } finally {
                done.set(true);
              }
            });
    writer.start();
    long first = world.physical.firstPosition();
    while (!done.get()) {
      world.log.compact();
    }
    writer.join();
    assertThat(failure.get()).isNull();
    assertThat(world.physical.firstPosition()).isGreaterThan(first);
    assertThat(world.seen()).isEqualTo(model.seen());
    reopen();
    assertThat(world.seen()).isEqualTo(model.seen());
  }

  @Test
  void anEntryThatIsReplacedWhileItIsCarriedStaysReplaced() {
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    PhysicalLog hooked =
        (PhysicalLog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PhysicalLog.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(world.physical, arguments);
                  if (method.getName().equals("read")) {
                    meanwhile.getAndSet(() -> {}).run();
                  }
                  return result;
                });
    SharedLog log = SharedLog.open(hooked, LogWorld.TARGET_BYTES, SharedLogListener.NONE);
    append(log.group(1), 1, 1, 1);
    append(log.group(2), 1, 1, 200);
    log.group(2).saveSnapshotMetadata(mark(200, 1));
    log.group(2).appliedDurably(200);
    meanwhile.set(
        () -> {
          log.group(1).truncateFrom(1);
          log.group(1).append(1, 2, 1, utf8("another"));
        });
    while (log.compact()) {
      // Until there is nothing to do.
    }
    LoggedEntry another = new LoggedEntry(1, 2, 1, utf8("another"));
    assertThat(log.group(1).entry(1)).isEqualTo(another);
    reopen();
    assertThat(group(1).entry(1)).isEqualTo(another);
  }
}
