package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes the node at every file operation while a client retries its unanswered writes. The
 * responses reveal any write that was applied twice or not at all.
 */
class SessionCrashTest {
  enum Crash {
    KILL(Durability.BUFFERED) {
      @Override
      CrashableFiles after(CrashableFiles files, long seed) {
        return files.afterKill();
      }
    },
    POWER_LOSS(Durability.SYNC) {
      @Override
      CrashableFiles after(CrashableFiles files, long seed) {
        return files.afterPowerLoss(seed);
      }
    };

    final Durability durability;

    Crash(Durability durability) {
      this.durability = durability;
    }

    abstract CrashableFiles after(CrashableFiles files, long seed);
  }

  private static final Path DIRECTORY = Path.of("/store");

  /**
   * A client's workload and its expected outcome.
   *
   * @param writes the requests, sent in order
   * @param responses the expected responses without the versions, which a restart changes
   * @param contents the expected final contents
   */
  private record Scenario(
      List<Request> writes, List<String> responses, Map<String, String> contents) {}

  private static final Scenario SINGLE_WRITES =
      new Scenario(
          List.of(
              putIfAbsent("a", "1"),
              put("b", "2"),
              delete("a"),
              putIfAbsent("a", "3"),
              new Request.Batch(
                  "k", Batch.builder().put(utf8("c"), utf8("4")).put(utf8("d"), utf8("5")).build()),
              putIfAbsent("c", "6"),
              new Request.DeleteRange("k", KeyRange.of(utf8("b"), utf8("d"))),
              delete("nothing"),
              delete("a")),
          List.of(
              "Written",
              "Written",
              "Counted[count=1, bytes=0]",
              "Written",
              "Written",
              "ConditionFailed",
              "Removed[count=2, more=false]",
              "Counted[count=0, bytes=0]",
              "Counted[count=1, bytes=0]"),
          Map.of("d", "5"));

  private static final Scenario MULTI_WRITES =
      new Scenario(
          List.of(
              new Request.Many(List.of(putIfAbsent("a", "1"), put("b", "2"), delete("x"))),
              new Request.Many(List.of(delete("a"), putIfAbsent("b", "9"), putIfAbsent("c", "3"))),
              delete("b")),
          List.of(
              "Written, Written, Counted[count=0, bytes=0]",
              "Counted[count=1, bytes=0], ConditionFailed, Written",
              "Counted[count=1, bytes=0]"),
          Map.of("c", "3"));

  private static String withoutVersions(Response response) {
    if (response instanceof Response.Failed failed) {
      throw failed.toException();
    }
    if (response instanceof Response.Many many) {
      return many.responses().stream()
          .map(SessionCrashTest::withoutVersions)
          .collect(Collectors.joining(", "));
    }
    return response instanceof Response.Written || response instanceof Response.ConditionFailed
        ? response.getClass().getSimpleName()
        : response.toString();
  }

  private static long sequences(Request write) {
    return write instanceof Request.Many many ? many.requests().size() : 1;
  }

  /** A client that keeps its responses across crashes of the node. */
  private static final class Client {
    final Scenario scenario;
    final List<String> responses = new ArrayList<>();
    boolean registered;

    Client(Scenario scenario) {
      this.scenario = scenario;
    }

    void resume(StoreService service) {
      RequestContext plain =
          RequestContext.until(System.nanoTime() + Duration.ofMinutes(1).toNanos());
      if (!registered) {
        service.execute(plain, new Request.OpenSession(7));
        registered = true;
      }
      while (responses.size() < scenario.writes().size()) {
        int next = responses.size();
        long done =
            scenario.writes().stream().limit(next).mapToLong(SessionCrashTest::sequences).sum();
        RequestContext context = plain.withSession(7, done + 1, done);
        responses.add(withoutVersions(service.execute(context, scenario.writes().get(next))));
      }
    }
  }

  private static void run(CrashableFiles files, Durability durability, Client client) {
    Platform platform = Platform.system().withFiles(files);
    try (EmbeddedKv kv =
        EmbeddedKv.open(
            ReferenceEngine.open(DIRECTORY, platform, StorageListener.NONE),
            EmbeddedOptions.defaults().platform(platform).durability(durability))) {
      try (StoreService service =
          StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE)) {
        client.resume(service);
      }
      assertThat(contents(kv)).isEqualTo(client.scenario.contents());
    }
  }

  private static Map<String, String> contents(EmbeddedKv kv) {
    Map<String, String> contents = new TreeMap<>();
    Keyspace keyspace = kv.keyspace("k");
    keyspace
        .scan(Scan.all())
        .entries()
        .forEach(entry -> contents.put(entry.key().toUtf8(), entry.value().toUtf8()));
    return contents;
  }

  @ParameterizedTest
  @EnumSource
  void retriedWritesApplyExactlyOnceAtEveryCrashPoint(Crash crash) {
    crashAtEveryOperation(crash, SINGLE_WRITES);
  }

  @ParameterizedTest
  @EnumSource
  void retriedMultiWriteRequestsApplyExactlyOnceAtEveryCrashPoint(Crash crash) {
    crashAtEveryOperation(crash, MULTI_WRITES);
  }

  private static void crashAtEveryOperation(Crash crash, Scenario scenario) {
    CrashableFiles intact = new CrashableFiles();
    Client baseline = new Client(scenario);
    run(intact, crash.durability, baseline);
    assertThat(baseline.responses).isEqualTo(scenario.responses());
    long operations = intact.operations();
    assertThat(operations).isGreaterThan(20);
    for (long operation = 1; operation <= operations; operation++) {
      for (long seed = 0; seed < 4; seed++) {
        crashAt(crash, scenario, operation, seed);
      }
    }
  }

  private static void crashAt(Crash crash, Scenario scenario, long operation, long seed) {
    CrashableFiles files = new CrashableFiles();
    files.losePowerAt(operation);
    Client client = new Client(scenario);
    try {
      run(files, crash.durability, client);
    } catch (KvException e) {
      assertThat(files.isLost()).as("only the crash may cause a failure: %s", e).isTrue();
    }
    int answered = client.responses.size();
    try {
      run(crash.after(files, seed), crash.durability, client);
      assertThat(client.responses).isEqualTo(scenario.responses());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "%s at operation %d with seed %d, after %d responses"
              .formatted(crash, operation, seed, answered),
          e);
    }
  }
}
