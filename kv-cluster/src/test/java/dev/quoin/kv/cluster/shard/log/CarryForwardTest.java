package dev.quoin.kv.cluster.shard.log;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.cluster.shard.log.TestLog.Contents;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.FileOperation;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests log compaction, which copies live records to the end of the log and drops its start. */
class CarryForwardTest extends SharedLogFixture {
  @Test
  void idleGroupDoesNotPreventLogCompaction() {
    group(1).saveIdentity(utf8("quiet"));
    group(1).saveTerm(4, utf8("vote"));
    append(group(1), 4, 1, 3);
    Contents quiet = store.contents().get(1L);
    for (long index = 1; index <= 2000; index++) {
      append(group(2), 1, index, index);
      if (index % 10 == 0) {
        group(2).saveSnapshotMetadata(snapshot(index, 1));
        group(2).appliedDurably(index);
        store.compactFully();
        assertThat(store.log.bytes()).isLessThan(2 * TestLog.TARGET_BYTES);
        assertThat(store.physical.diskBytes())
            .isLessThan(2 * TestLog.TARGET_BYTES + 8 * TestLog.FILE_BYTES);
      }
    }
    assertThat(store.contents().get(1L)).isEqualTo(quiet);
    reopen();
    assertThat(store.contents().get(1L)).isEqualTo(quiet);
  }

  @Test
  void compactionCopiesLiveEntriesOnlyIfEnoughSpaceIsFreed() {
    append(group(1), 1, 1, 200);
    long first = store.physical.firstPosition();
    store.compactFully();
    assertThat(store.physical.firstPosition()).isEqualTo(first);
    append(group(2), 1, 1, 600);
    group(2).saveSnapshotMetadata(snapshot(600, 1));
    group(2).appliedDurably(600);
    store.compactFully();
    assertThat(store.physical.firstPosition()).isGreaterThan(first);
    assertThat(store.log.bytes()).isLessThan(4 * 200 * 230L);
    assertThat(group(1).entries(1, 200).map(LoggedEntry::data))
        .containsExactlyElementsOf(
            LongStream.rangeClosed(1, 200).mapToObj(CarryForwardTest::data).toList());
    Map<Long, Contents> contents = store.contents();
    reopen();
    assertThat(store.contents()).isEqualTo(contents);
  }

  @Test
  void stepOfASmallLogCopiesLessThanItsTargetSize() {
    append(group(1), 1, 1, 600);
    append(group(2), 1, 1, 2_000);
    group(2).saveSnapshotMetadata(snapshot(2_000, 1));
    group(2).appliedDurably(2_000);
    long before = store.log.bytes();

    assertThat(store.log.compact()).as("more to do").isTrue();
    assertThat(store.log.bytes() - before).isBetween(1L, TestLog.TARGET_BYTES);
  }

  @Test
  void logOfTinyLiveEntriesIsNotCopied() {
    for (long index = 1; store.log.bytes() < 2 * TestLog.TARGET_BYTES; index++) {
      group(1).append(index, 1, 1, Bytes.EMPTY);
    }
    long end = store.physical.endPosition();

    assertThat(store.log.compact()).as("more to do").isFalse();
    assertThat(store.physical.endPosition()).isEqualTo(end);
  }

  @Test
  void logKeepsItsFilesWhileAnotherProgramTakesEveryFreeBlock() {
    append(group(1), 1, 1, 200);
    group(1).saveSnapshotMetadata(snapshot(200, 1));
    group(1).appliedDurably(200);
    long first = store.physical.firstPosition();
    files.probe((operation, file) -> {
      if (operation == FileOperation.WRITE && file.toString().endsWith("FIRST.new")) {
        throw new DiskFullException("another program has taken the block");
      }
    });

    store.compactFully();
    assertThat(store.physical.firstPosition()).isEqualTo(first);

    files.heal();
    store.compactFully();
    assertThat(store.physical.firstPosition()).isGreaterThan(first);
    append(group(1), 1, 201, 210);
    Map<Long, Contents> contents = store.contents();
    reopen();
    assertThat(store.contents()).isEqualTo(contents);
  }

  @Test
  void raftLogRejectsFurtherCompactionAfterAnFsyncFailsDuringCompaction() {
    append(group(1), 1, 1, 1);
    append(group(2), 1, 1, 200);
    group(2).saveSnapshotMetadata(snapshot(200, 1));
    group(2).appliedDurably(200);
    files.fail(FileOperation.SYNC);
    assertThrown(ErrorCode.IO_ERROR, store::compactFully, "injected");
    files.heal();
    assertThrown(ErrorCode.IO_ERROR, store::compactFully, "an earlier write failed");
    reopen();
    store.compactFully();
    assertThat(group(1).entry(1).data()).isEqualTo(data(1));
  }

  @Test
  @Tag("integration")
  void entriesStayReadableDuringCompaction() throws Exception {
    append(group(1), 1, 1, 5);
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    CountDownLatch reading = new CountDownLatch(1);
    GroupLog read = group(1);
    Thread reader =
        new Thread(() -> {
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
    long first = store.physical.firstPosition();
    for (long index = 1; index <= 3000; index++) {
      append(group(2), 1, index, index);
      if (index % 50 == 0) {
        group(2).saveSnapshotMetadata(snapshot(index, 1));
        group(2).appliedDurably(index);
        store.compactFully();
      }
    }
    done.set(true);
    reader.join();
    assertThat(failure.get()).isNull();
    assertThat(store.physical.firstPosition()).isGreaterThan(first);
  }

  @Test
  @Tag("integration")
  void writesDuringCompactionAreNotLost() throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.next("writesDuringCompactionAreNotLost"));
    LogModel model = new LogModel(Map.of());
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread writer =
        new Thread(() -> {
          try {
            for (int step = 0; step < 6000; step++) {
              model.draw(random).on(store.log);
            }
          } catch (Throwable e) {
            failure.set(e);
          } finally {
            done.set(true);
          }
        });
    writer.start();
    long first = store.physical.firstPosition();
    while (!done.get()) {
      store.log.compact();
    }
    writer.join();
    assertThat(failure.get()).isNull();
    assertThat(store.physical.firstPosition()).isGreaterThan(first);
    assertThat(store.contents()).isEqualTo(model.contents());
    reopen();
    assertThat(store.contents()).isEqualTo(model.contents());
  }

  @Test
  void compactionDoesNotRestoreAConcurrentlyReplacedEntry() {
    AtomicReference<Runnable> duringRead = new AtomicReference<>(() -> {});
    PhysicalLog hooked =
        (PhysicalLog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PhysicalLog.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(store.physical, arguments);
                  if (method.getName().equals("read")) {
                    duringRead.getAndSet(() -> {}).run();
                  }
                  return result;
                });
    SharedLog log = SharedLog.open(hooked, TestLog.TARGET_BYTES);
    append(log.group(1), 1, 1, 1);
    append(log.group(2), 1, 1, 200);
    log.group(2).saveSnapshotMetadata(snapshot(200, 1));
    log.group(2).appliedDurably(200);
    duringRead.set(() -> {
      log.group(1).truncateFrom(1);
      log.group(1).append(1, 2, 1, utf8("another"));
    });
    while (log.compact()) {
      // Each call performs one step.
    }
    LoggedEntry another = new LoggedEntry(1, 2, 1, utf8("another"));
    assertThat(log.group(1).entry(1)).isEqualTo(another);
    reopen();
    assertThat(group(1).entry(1)).isEqualTo(another);
  }
}
