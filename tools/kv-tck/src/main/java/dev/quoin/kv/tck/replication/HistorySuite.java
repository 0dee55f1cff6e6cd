package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.RecordedKeyspace;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the results of concurrent clients stay consistent under node faults. */
abstract class HistorySuite extends ReplicationSuite {
  private static final int PAIRS = 5;
  private static final int CLIENTS = 5;

  private final History history = new History();

  HistorySuite(ReplicationTck subject) {
    super(subject);
  }

  /** Returns sorted keys, in pairs that share a route. */
  private List<Bytes> keys() {
    List<Bytes> keys = new ArrayList<>();
    for (int pair = 0; pair < PAIRS; pair++) {
      keys.add(key("{" + pair + "}a"));
      keys.add(key("{" + pair + "}b"));
    }
    return keys;
  }

  private Workload startWorkload(List<Bytes> keys, SplittableRandom random) {
    List<RandomClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(client("c" + i, connect(), keys, random.split()));
    }
    for (String node : store.nodes()) {
      clients.add(client("at-" + node, connect(node), keys, random.split()));
    }
    return new Workload(keys, clients);
  }

  private RandomClient client(
      String name, Keyspace keyspace, List<Bytes> keys, SplittableRandom random) {
    return new RandomClient(name, new RecordedKeyspace(keyspace, history, name), keys, random);
  }

  @Test
  void concurrentClientHistoryIsConsistentWithoutFaults() throws Exception {
    List<Bytes> keys = keys();
    try (Workload work =
        startWorkload(keys, new SplittableRandom(Seeds.next("history without faults")))) {
      for (int i = 0; i < 10; i++) {
        work.awaitProgress();
      }
    }
    checkAll(keys);
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void concurrentClientHistoryIsConsistentUnderNodeFaults(Fault fault) throws Exception {
    List<String> victims = victims(fault);
    if (victims.isEmpty()) {
      return;
    }
    SplittableRandom random = new SplittableRandom(Seeds.next("history with fault " + fault));
    List<Bytes> keys = keys();
    int rounds = Seeds.rounds(2);
    try (Workload work = startWorkload(keys, random)) {
      work.awaitProgress();
      for (int round = 0; round < rounds; round++) {
        faults.inject(fault, victims.get(random.nextInt(victims.size())));
        work.awaitProgress();
        faults.undo();
        work.awaitProgress();
      }
    }
    checkAll(keys);
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void injectingAFaultThatTheStoreDoesNotSupportFailsWithAnUnsupportedError(Fault fault) {
    if (!store.faults().contains(fault)) {
      Throwable refusal = catchThrowable(() -> faults.inject(fault, store.nodes().get(0)));
      assertThat(refusal).isInstanceOf(KvException.class);
      assertThat(((KvException) refusal).code()).isEqualTo(ErrorCode.UNSUPPORTED);
    }
  }

  /** Reads every key once more, checks the history, and checks that the replicas converge. */
  private void checkAll(List<Bytes> keys) throws Exception {
    RecordedKeyspace last = new RecordedKeyspace(connect(), history, "last");
    for (Bytes key : keys) {
      retry("a read of " + key, () -> Optional.ofNullable(last.get(key, Consistency.LINEARIZABLE)));
    }
    history.check();
    checkReplicas(keys);
  }

  /** Waits until every replica has the latest data, which in-doubt writes may still change. */
  private void checkReplicas(List<Bytes> keys) throws Exception {
    Keyspace cluster = connect();
    for (String node : store.nodes()) {
      Keyspace replica = connect(node);
      awaitDespiteFaults(
          "the replicas on " + node + " to converge",
          () ->
              replica
                  .getAll(keys, ReadOptions.of(Consistency.EVENTUAL))
                  .equals(cluster.getAll(keys, ReadOptions.of(Consistency.LINEARIZABLE))));
    }
  }

  /** Runs each client on its own thread until closed. An exception in a client fails the test. */
  private static final class Workload implements AutoCloseable {
    /** The pause between calls. Without it, the clients of a very fast store rarely interleave. */
    private static final long PAUSE_NANOS = 20_000;

    private final Workers workers = new Workers();
    private final Map<Bytes, AtomicInteger> written = new HashMap<>();
    private volatile boolean ended;

    Workload(List<Bytes> keys, List<RandomClient> clients) {
      keys.forEach(key -> written.put(key, new AtomicInteger()));
      for (RandomClient client : clients) {
        workers.start(() -> run(client));
      }
    }

    private void run(RandomClient client) {
      while (!ended && !workers.hasFailed()) {
        AtomicInteger count = written.get(client.step());
        if (count != null) {
          count.incrementAndGet();
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }

    /** Waits until every key has been written three more times. */
    void awaitProgress() throws Exception {
      Map<Bytes, Integer> before = new HashMap<>();
      written.forEach((key, count) -> before.put(key, count.get()));
      Awaits.until(
          "new writes to every key",
          () ->
              workers.hasFailed()
                  || written.entrySet().stream()
                      .allMatch(each ->
                          each.getValue().get() >= before.getOrDefault(each.getKey(), 0) + 3));
    }

    @Override
    public void close() {
      ended = true;
      workers.join();
    }
  }
}
