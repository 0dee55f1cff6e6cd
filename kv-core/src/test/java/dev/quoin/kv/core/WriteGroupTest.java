package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelined writes, which share an engine write and otherwise behave as if each ran alone. */
class WriteGroupTest {

  @TempDir Path directory;

  private int engineWrites;
  private int syncs;
  private Runnable beforeFirstSync = () -> {};

  /** Thrown by the next engine write, which then has no effect. */
  private RuntimeException nextFailure;

  private ServedStore open(String name, Durability durability) {
    StorageEngine engine =
        new EngineDecorator(Stores.engine(directory.resolve(name))) {
          @Override
          protected void beforeWrite(@Nullable Table table) {
            engineWrites++;
            RuntimeException failure = nextFailure;
            nextFailure = null;
            if (failure != null) {
              throw failure;
            }
          }

          @Override
          public void sync() {
            if (++syncs == 1) {
              beforeFirstSync.run();
            }
            super.sync();
          }
        };
    ServedStore store = new ServedStore(engine, durability);
    store.openSession();
    store.execute(put("old", "0"));
    engineWrites = 0;
    syncs = 0;
    return store;
  }

  /** Executes writes with the session's sequence numbers from {@code first} on. */
  private static List<Response> pipeline(ServedStore store, long first, List<Request> writes) {
    List<RequestContext> contexts =
        IntStream.range(0, writes.size())
            .mapToObj(i -> store.context().withSession(ServedStore.SESSION, first + i, first - 1))
            .toList();
    return store.service.executeAll(contexts, writes);
  }

  private static Request increment(String key) {
    return new Request.Update("k", utf8(key), new Edit.Increment(1));
  }

  private static String outcome(Response response) {
    return response instanceof Response.Failed failed
        ? failed.code() + " " + failed.outcome()
        : response.getClass().getSimpleName();
  }

  @Test
  void pipelinedWritesShareOneFsyncAndTheirRetriesAreDeduplicated() {
    try (ServedStore store = open("e", Durability.SYNC)) {
      Request expiring =
          new Request.Put(
              "k",
              utf8("t"),
              utf8("1"),
              PutOptions.ALWAYS.expires(Expiry.after(Duration.ofHours(1))));
      store.execute(expiring);
      engineWrites = 0;
      syncs = 0;
      List<Request> writes =
          List.of(put("a", "1"), putIfAbsent("b", "2"), increment("n"), delete("old"), expiring);
      List<Response> responses = pipeline(store, 1, writes);
      assertThat(responses).noneMatch(Response.Failed.class::isInstance);
      assertThat(List.of(engineWrites, syncs)).containsExactly(1, 1);

      assertThat(pipeline(store, 1, writes)).isEqualTo(responses);
      assertThat(engineWrites).isEqualTo(1);
      assertThat(Stream.of("a", "b", "n", "old").map(store::value))
          .containsExactly("1", "2", "1", "-");
    }
  }

  @Test
  void randomWritesGiveTheSameResultsPipelinedAsExecutedOneByOne() {
    Random random = new Random(1);
    try (ServedStore grouped = open("grouped", Durability.BUFFERED);
        ServedStore single = open("single", Durability.BUFFERED)) {
      long sequence = 1;
      for (int round = 0; round < 300; round++) {
        List<Request> writes =
            Stream.generate(() -> randomWrite(random)).limit(1 + random.nextInt(12)).toList();
        List<Response> responses = pipeline(grouped, sequence, writes);
        for (int i = 0; i < writes.size(); i++) {
          assertThat(outcome(responses.get(i)))
              .isEqualTo(outcome(pipeline(single, sequence++, writes.subList(i, i + 1)).get(0)));
        }
        for (int key = 0; key < 8; key++) {
          assertThat(grouped.value("" + key)).isEqualTo(single.value("" + key));
        }
      }
    }
  }

  private static Request randomWrite(Random random) {
    String key = "" + random.nextInt(8);
    return switch (random.nextInt(7)) {
      case 0 -> put(key, "" + random.nextInt(100));
      case 1 -> putIfAbsent(key, "not a number");
      case 2 -> delete(key);
      case 3 -> put("too long".repeat(10_000), "1");
      case 4 -> new Request.Put("other", utf8(key), utf8("1"), PutOptions.ifAbsent());
      default -> increment(key);
    };
  }

  @Test
  void writeGroupThatHitsAFullDiskIsRetriedOneWriteAtATime() {
    try (ServedStore store = open("e", Durability.BUFFERED)) {
      nextFailure = KvException.notApplied(ErrorCode.NO_SPACE, "full");
      List<Request> writes = List.of(put("a", "1"), delete("old"));
      List<Response> responses = pipeline(store, 1, writes);
      assertThat(outcome(responses.get(0))).isEqualTo("Written");
      assertThat(responses.get(1)).isEqualTo(new Response.Counted(1));
      assertThat(Stream.of("a", "old").map(store::value)).containsExactly("1", "-");
      assertThat(engineWrites).isEqualTo(3);

      assertThat(pipeline(store, 1, writes)).isEqualTo(responses);
    }
  }

  @Test
  void failedEngineWriteFailsEveryGroupedWriteAndItsRetries() {
    List<Request> writes = List.of(put("a", "1"), put("b", "2"));
    try (ServedStore store = open("e", Durability.BUFFERED)) {
      nextFailure = new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "broken");
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(pipeline(store, 1, writes))
            .map(WriteGroupTest::outcome)
            .containsOnly("IO_ERROR IN_DOUBT");
      }
      nextFailure = new IllegalStateException("a defect");
      assertThatThrownBy(() -> pipeline(store, 3, writes)).hasMessage("a defect");
      assertThat(pipeline(store, 3, writes))
          .map(WriteGroupTest::outcome)
          .containsOnly("INTERNAL IN_DOUBT");
    }
  }

  @Test
  void retryPipelinedWithItsOriginalAppliesOnceWithoutDeadlock() {
    try (ServedStore store = open("e", Durability.SYNC)) {
      RequestContext context = store.context().withSession(ServedStore.SESSION, 1, 0);
      List<Response> responses =
          store.service.executeAll(
              List.of(context, context), List.of(increment("n"), increment("n")));
      assertThat(responses).map(WriteGroupTest::outcome).containsOnly("Updated");
      assertThat(store.value("n")).isEqualTo("1");
    }
  }

  @Test
  void exceptionWhileBatchingPipelinedWritesLeavesThoseAlreadyBatchedInDoubt() {
    try (ServedStore store = open("e", Durability.BUFFERED)) {
      RequestContext first = store.context().withSession(ServedStore.SESSION, 1, 0);
      List<Request> writes = List.of(put("a", "1"), put("b", "2"));
      assertThatThrownBy(() -> store.service.executeAll(List.of(first), writes))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThat(pipeline(store, 1, writes))
          .map(WriteGroupTest::outcome)
          .containsExactly("INTERNAL IN_DOUBT", "Written");
    }
  }

  @Test
  void writePastItsDeadlineDoesNotFailOtherPipelinedWrites() {
    try (ServedStore store = open("e", Durability.BUFFERED)) {
      RequestContext timely = store.context();
      RequestContext late =
          RequestContext.until(timely.deadlineNanos() - Duration.ofMinutes(1).toNanos());
      List<Request> writes = Stream.of("a", "b", "c", "d").map(key -> put(key, "1")).toList();
      assertThat(store.service.executeAll(List.of(timely, late, timely, timely), writes))
          .map(WriteGroupTest::outcome)
          .containsExactly("Written", "DEADLINE_EXCEEDED NOT_APPLIED", "Written", "Written");
      assertThat(store.value("b")).isEqualTo("-");
    }
  }

  @Test
  void deleteOfAnAbsentKeySyncsAnEarlierUnsyncedDelete() {
    try (ServedStore store = open("e", Durability.SYNC)) {
      beforeFirstSync =
          () -> {
            assertThat(store.execute(delete("old"))).isEqualTo(new Response.Counted(0));
            assertThat(syncs).isEqualTo(2);
          };
      assertThat(pipeline(store, 1, List.of(delete("old"), put("a", "1"))))
          .noneMatch(Response.Failed.class::isInstance);
      store.execute(delete("old"));
      assertThat(syncs).isEqualTo(2);
    }
  }
}
