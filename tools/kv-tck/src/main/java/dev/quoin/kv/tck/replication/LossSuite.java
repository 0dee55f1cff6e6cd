package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests that no acknowledged write is lost. */
abstract class LossSuite extends ReplicationSuite {
  private static final int KEYS = 40;

  /** The acknowledged writes. */
  private final Map<Bytes, Bytes> acknowledged = new ConcurrentHashMap<>();

  LossSuite(ReplicationTck subject) {
    super(subject);
  }

  private void write(Keyspace keyspace, String name) throws Exception {
    for (int i = 0; i < KEYS; i++) {
      Bytes key = key(name + "-" + i);
      putWithRetries(keyspace, key, Bytes.utf8("v-" + name));
      acknowledged.put(key, Bytes.utf8("v-" + name));
    }
  }

  private void checkAcknowledged(Keyspace keyspace) throws Exception {
    Map<Bytes, Bytes> found = new TreeMap<>();
    retry("a read of all keys", () -> keyspace.getAll(acknowledged.keySet()))
        .forEach((key, entry) -> found.put(key, entry.value()));
    assertThat(found).isEqualTo(new TreeMap<>(acknowledged));
  }

  /** Each node in turn misses some writes, and is then needed for a majority. */
  @Test
  void writesSurviveKillingEachNodeInTurn() throws Exception {
    Keyspace keyspace = connect();
    write(keyspace, "before");
    for (String node : victims(Fault.KILL)) {
      faults.inject(Fault.KILL, node);
      checkAcknowledged(keyspace);
      write(keyspace, "without-" + node);
      faults.undo();
    }
    checkAcknowledged(keyspace);
  }

  @Test
  void writesSurviveKillingAllNodesAtOnce() throws Exception {
    write(connect(), "before");
    if (store.faults().contains(Fault.KILL)) {
      AtomicBoolean stopped = new AtomicBoolean();
      Workers writers = new Workers();
      for (int i = 0; i < 3; i++) {
        Keyspace keyspace = connect().withTimeout(Duration.ofSeconds(1));
        String name = "during-" + i;
        writers.start(() -> writeUntil(stopped, keyspace, name));
      }
      awaitDespiteFaults("the first writes to succeed", () -> acknowledged.size() > 3 * KEYS);
      store.nodes().forEach(node -> faults.inject(Fault.KILL, node));
      stopped.set(true);
      writers.join();
      faults.undo();
    }
    checkAcknowledged(connect());
  }

  private void writeUntil(AtomicBoolean stopped, Keyspace keyspace, String name) {
    for (int i = 0; !stopped.get(); i++) {
      Bytes key = key(name + "-" + i);
      try {
        keyspace.put(key, Bytes.utf8(name));
        acknowledged.put(key, Bytes.utf8(name));
      } catch (KvException e) {
        assertAllowedError(e);
      }
    }
  }
}
