package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a cut-off or paused leader serves no stale linearizable reads. */
abstract class OldLeaderSuite extends ReplicationSuite {
  /** Enough keys that every node leads the shard of at least one. */
  private static final int KEYS = 30;

  private static final Bytes OLD = Bytes.utf8("old");
  private static final Bytes NEW = Bytes.utf8("new");

  OldLeaderSuite(ReplicationTck subject) {
    super(subject);
  }

  /** The reads queue up at a paused node, so it sees them before it learns of a new leader. */
  @ParameterizedTest
  @EnumSource(names = {"CUT", "PAUSE"})
  void aPartitionedOrPausedNodeServesNoStaleLinearizableRead(Fault fault) throws Exception {
    Keyspace others = connect();
    for (String node : victims(fault)) {
      Keyspace isolated = connect(node).withTimeout(Duration.ofSeconds(1));
      List<Bytes> keys = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        Bytes key = key(node + "-" + i);
        keys.add(key);
        putWithRetries(others, key, OLD);
        awaitDespiteFaults("a read at " + node, () -> isolated.get(key).isPresent());
      }
      faults.inject(fault, node);
      CountDownLatch begun = new CountDownLatch(KEYS);
      Workers readers = new Workers();
      for (Bytes key : keys) {
        putWithRetries(others, key, NEW);
        readers.start(() -> assertReadIsNotStale(isolated, key, begun));
      }
      readers.await(begun);
      if (fault == Fault.CUT) {
        readers.join();
      }
      faults.undo();
      readers.join();
    }
  }

  /** Asserts that a read returns the new value or fails with an allowed error. */
  private static void assertReadIsNotStale(Keyspace keyspace, Bytes key, CountDownLatch begun) {
    begun.countDown();
    try {
      assertThat(keyspace.get(key).map(Entry::value)).as("a read of %s", key).contains(NEW);
    } catch (KvException e) {
      assertAllowedReadError(e);
    }
  }
}
