package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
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
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  private Service open(String name, Durability durability) {
    StorageEngine engine = Stores.engine(directory.resolve(name));
    Service served =
        new Service(
            (StorageEngine)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {StorageEngine.class},
                    (proxy, method, arguments) -> {
                      if (method.getName().equals("sync") && ++syncs == 1) {
                        beforeFirstSync.run();
                      }
                      if (Set.of("write", "put", "delete").contains(method.getName())) {
                        engineWrites++;
                        RuntimeException failure = nextFailure;
                        nextFailure = null;
                        if (failure != null) {
                          throw failure;
                        }
                      }
                      try {
                        return method.invoke(engine, arguments);
                      } catch (InvocationTargetException e) {
                        throw e.getCause();
                      }
                    }),
            durability);
    served.openSession();
    served.plainly(Service.put("old", "0"));
    engineWrites = 0;
    return served;
  }

  /** Executes writes with the session's sequence numbers from {@code first} on. */
  private static List<Response> pipeline(Service served, long first, List<Request> writes) {
    List<RequestContext> contexts =
        IntStream.range(0, writes.size())
            .mapToObj(i -> served.context().withSession(Service.SESSION, first + i, first - 1))
            .toList();
    return served.service.executeAll(contexts, writes);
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
  void writesOfAllKindsTakeOneEngineWriteAndOneSyncAndAreNotRepeated() {
    try (Service served = open("e", Durability.SYNC)) {
      Request expiring =
          new Request.Put(
              "k",
              utf8("t"),
              utf8("1"),
              PutOptions.ALWAYS.expires(Expiry.after(Duration.ofHours(1))));
      served.plainly(expiring);
      engineWrites = 0;
      List<Request> writes =
          List.of(
              Service.put("a", "1"),
              Service.putIfAbsent("b", "2"),
              increment("n"),
              Service.delete("old"),
              expiring);
      List<Response> responses = pipeline(served, 1, writes);
      assertThat(responses).noneMatch(Response.Failed.class::isInstance);
      assertThat(List.of(engineWrites, syncs)).containsExactly(1, 1);

      assertThat(pipeline(served, 1, writes)).isEqualTo(responses);
      assertThat(engineWrites).isEqualTo(1);
      assertThat(Stream.of("a", "b", "n", "old").map(served::value))
          .containsExactly("1", "2", "1", "-");
    }
  }

  @Test
  void randomPipelinesGiveWhatTheirWritesGiveOneByOne() {
    Random random = new Random(1);
    try (Service grouped = open("grouped", Durability.BUFFERED);
        Service single = open("single", Durability.BUFFERED)) {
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
      case 0 -> Service.put(key, "" + random.nextInt(100));
      case 1 -> Service.putIfAbsent(key, "not a number");
      case 2 -> Service.delete(key);
      case 3 -> Service.put("too long".repeat(10_000), "1");
      case 4 -> new Request.Put("other", utf8(key), utf8("1"), PutOptions.ifAbsent());
      default -> increment(key);
    };
  }

  @Test
  void whenAGroupDoesNotFitItsDeletesSucceedAndItsPutsRunAlone() {
    try (Service served = open("e", Durability.BUFFERED)) {
      nextFailure = KvException.notApplied(ErrorCode.NO_SPACE, "full");
      List<Request> writes = List.of(Service.put("a", "1"), Service.delete("old"));
      List<Response> responses = pipeline(served, 1, writes);
      assertThat(outcome(responses.get(0))).isEqualTo("Written");
      assertThat(responses.get(1)).isEqualTo(new Response.Counted(1));
      assertThat(Stream.of("a", "old").map(served::value)).containsExactly("1", "-");
      assertThat(engineWrites).isEqualTo(3);

      assertThat(pipeline(served, 1, writes)).isEqualTo(responses);
    }
  }

  @Test
  void aFailedEngineWriteFailsEveryMemberAndItsRetries() {
    List<Request> writes = List.of(Service.put("a", "1"), Service.put("b", "2"));
    try (Service served = open("e", Durability.BUFFERED)) {
      nextFailure = new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "broken");
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(pipeline(served, 1, writes))
            .map(WriteGroupTest::outcome)
            .containsOnly("IO_ERROR IN_DOUBT");
      }
      nextFailure = new IllegalStateException("a defect");
      assertThatThrownBy(() -> pipeline(served, 3, writes)).hasMessage("a defect");
      assertThat(pipeline(served, 3, writes))
          .map(WriteGroupTest::outcome)
          .containsOnly("INTERNAL IN_DOUBT");
    }
  }

  @Test
  void aRetryInThePipelineOfItsFirstAttemptDoesNotWaitForItself() {
    try (Service served = open("e", Durability.SYNC)) {
      RequestContext context = served.context().withSession(Service.SESSION, 1, 0);
      List<Response> responses =
          served.service.executeAll(
              List.of(context, context), List.of(increment("n"), increment("n")));
      assertThat(responses).map(WriteGroupTest::outcome).containsOnly("Updated");
      assertThat(served.value("n")).isEqualTo("1");
    }
  }

  @Test
  void aDefectWhileAGroupIsAssembledFailsTheWritesThatHadJoined() {
    try (Service served = open("e", Durability.BUFFERED)) {
      RequestContext first = served.context().withSession(Service.SESSION, 1, 0);
      List<Request> writes = List.of(Service.put("a", "1"), Service.put("b", "2"));
      assertThatThrownBy(() -> served.service.executeAll(List.of(first), writes))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThat(pipeline(served, 1, writes))
          .map(WriteGroupTest::outcome)
          .containsExactly("INTERNAL IN_DOUBT", "Written");
    }
  }

  @Test
  void aLateWriteDoesNotFailItsNeighbors() {
    try (Service served = open("e", Durability.BUFFERED)) {
      RequestContext timely = served.context();
      RequestContext late =
          RequestContext.until(timely.deadlineNanos() - Duration.ofMinutes(1).toNanos());
      List<Request> writes =
          Stream.of("a", "b", "c", "d").map(key -> Service.put(key, "1")).toList();
      assertThat(served.service.executeAll(List.of(timely, late, timely, timely), writes))
          .map(WriteGroupTest::outcome)
          .containsExactly("Written", "DEADLINE_EXCEEDED NOT_APPLIED", "Written", "Written");
      assertThat(served.value("b")).isEqualTo("-");
    }
  }

  @Test
  void aDeleteThatFindsAnUnsyncedDeleteSyncsIt() {
    try (Service served = open("e", Durability.SYNC)) {
      beforeFirstSync =
          () -> {
            assertThat(served.plainly(Service.delete("old"))).isEqualTo(new Response.Counted(0));
            assertThat(syncs).isEqualTo(2);
          };
      assertThat(pipeline(served, 1, List.of(Service.delete("old"), Service.put("a", "1"))))
          .noneMatch(Response.Failed.class::isInstance);
      served.plainly(Service.delete("old"));
      assertThat(syncs).isEqualTo(2);
    }
  }
}
