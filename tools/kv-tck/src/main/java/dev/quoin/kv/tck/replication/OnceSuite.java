package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that a write is applied at most once, however often the client retries it. */
abstract class OnceSuite extends ReplicationSuite {
  private static final int CLIENTS = 4;

  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicInteger writes = new AtomicInteger();

  OnceSuite(ReplicationTck subject) {
    super(subject);
  }

  /** Injects node faults while clients write, so that responses are lost. */
  private void injectFaults(Workers clients) throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.next("retries"));
    int rounds = Seeds.rounds(1);
    try {
      for (int round = 0; round < rounds; round++) {
        for (Fault fault : Fault.values()) {
          awaitWrites(clients);
          if (!victims(fault).isEmpty()) {
            faults.inject(fault, victims(fault).get(random.nextInt(store.nodes().size())));
            awaitWrites(clients);
            faults.undo();
          }
        }
      }
    } finally {
      ended.set(true);
      clients.join();
    }
  }

  private void awaitWrites(Workers clients) throws Exception {
    int before = writes.get();
    awaitDespiteFaults(
        "more writes to succeed", () -> clients.hasFailed() || writes.get() > before + 100);
  }

  /** Each key is put only once, so a conflict means that a retry was applied again. */
  @Test
  void aRetriedPutIfAbsentNeverConflictsWithItself() throws Exception {
    Workers clients = new Workers();
    for (int i = 0; i < CLIENTS; i++) {
      Keyspace keyspace = connect();
      int client = i;
      clients.start(() -> {
        for (int number = 0; !ended.get() && !clients.hasFailed(); number++) {
          Bytes key = key(client + "-" + number);
          try {
            assertThat(keyspace.putIfAbsent(key, Bytes.EMPTY))
                .as("result of the only putIfAbsent of %s", key)
                .isPresent();
            writes.incrementAndGet();
          } catch (KvException e) {
            assertAllowedError(e);
          }
        }
      });
    }
    injectFaults(clients);
  }

  /** Each increment stores its attempt ID and reads the previous one, so every write is seen. */
  @Test
  void acknowledgedIncrementsAreAppliedExactlyOnce() throws Exception {
    Bytes key = key("counter");
    putWithRetries(connect(), key, new Count(0, "initial").toBytes());
    Set<String> seen = ConcurrentHashMap.newKeySet();
    Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    Set<String> notApplied = ConcurrentHashMap.newKeySet();
    Workers clients = new Workers();
    for (int i = 0; i < CLIENTS; i++) {
      Keyspace keyspace = connect();
      int client = i;
      clients.start(() -> {
        for (int number = 0; !ended.get() && !clients.hasFailed(); number++) {
          String attempt = client + "-" + number;
          try {
            Entry entry = keyspace.get(key).orElseThrow();
            Count count = Count.of(entry);
            seen.add(count.attempt);
            Bytes next = new Count(count.value + 1, attempt).toBytes();
            if (keyspace.compareAndSet(key, entry.version(), next).isPresent()) {
              acknowledged.add(attempt);
              writes.incrementAndGet();
            } else {
              notApplied.add(attempt);
            }
          } catch (KvException e) {
            assertAllowedError(e);
            if (e.outcome() == Outcome.NOT_APPLIED) {
              notApplied.add(attempt);
            }
          }
        }
      });
    }
    injectFaults(clients);
    Keyspace keyspace = connect();
    Count last = retry("a read of the counter", () -> Count.of(keyspace.get(key).orElseThrow()));
    seen.add(last.attempt);
    seen.remove("initial");
    assertThat(seen).as("increments that were applied").containsAll(acknowledged);
    assertThat(notApplied)
        .as("increments that were reported as not applied")
        .noneMatch(seen::contains);
    assertThat(last.value).as("final value of the counter").isEqualTo(seen.size());
  }

  /**
   * The value of the counter's key.
   *
   * @param value the number of increments
   * @param attempt the ID of the attempt that wrote this value
   */
  private record Count(int value, String attempt) {
    static Count of(Entry entry) {
      String[] parts = entry.value().toUtf8().split(" ", 2);
      return new Count(Integer.parseInt(parts[0]), parts[1]);
    }

    Bytes toBytes() {
      return Bytes.utf8(value + " " + attempt);
    }
  }
}
