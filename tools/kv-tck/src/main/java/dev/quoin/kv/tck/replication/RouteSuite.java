package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that batches are atomic within a route and rejected across routes. */
abstract class RouteSuite extends ReplicationSuite {
  private static final List<Consistency> LEVELS =
      List.of(Consistency.LINEARIZABLE, Consistency.SEQUENTIAL, Consistency.EVENTUAL);

  RouteSuite(ReplicationTck subject) {
    super(subject);
  }

  private static Batch batch(Collection<Bytes> keys, Bytes value) {
    Batch.Builder batch = Batch.builder();
    keys.forEach(key -> batch.put(key, value));
    return batch.build();
  }

  @Test
  void batchWithKeysOfDifferentHashTagsFailsWithACrossShardErrorAndWritesNothing() {
    Keyspace keyspace = connect();
    List<Bytes> keys = List.of(key("{a}1"), key("{a}2"), key("{b}1"));
    Throwable refusal = catchThrowable(() -> keyspace.batch(batch(keys, Bytes.EMPTY)));
    assertThat(refusal).isInstanceOf(KvException.class);
    assertThat(((KvException) refusal).code()).isEqualTo(ErrorCode.CROSS_SHARD);
    assertThat(((KvException) refusal).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(keyspace.getAll(keys)).isEmpty();
    keyspace.batch(batch(keys.subList(0, 2), Bytes.EMPTY));
    assertThat(keyspace.getAll(keys)).containsOnlyKeys(keys.subList(0, 2));
  }

  /** Reads at every consistency level, under every fault. */
  @Test
  void readsNeverSeeAPartialBatch() throws Exception {
    List<Bytes> keys = List.of(key("{t}1"), key("{t}2"), key("{t}3"));
    AtomicBoolean ended = new AtomicBoolean();
    AtomicInteger written = new AtomicInteger();
    AtomicInteger read = new AtomicInteger();
    Workers clients = new Workers();
    Keyspace writer = connect();
    clients.start(() -> {
      for (int i = 0; !ended.get() && !clients.hasFailed(); i++) {
        call(written, () -> writer.batch(batch(keys, Bytes.utf8("v" + written))));
      }
    });
    for (String node : store.nodes()) {
      Keyspace reader = connect(node);
      clients.start(() -> {
        while (!ended.get() && !clients.hasFailed()) {
          LEVELS.forEach(level -> call(read, () -> assertAtomicReads(reader, keys, level)));
        }
      });
    }
    SplittableRandom random = new SplittableRandom(Seeds.next("batches"));
    try {
      for (Fault fault : Fault.values()) {
        awaitCalls(clients, written, read);
        if (!victims(fault).isEmpty()) {
          faults.inject(fault, victims(fault).get(random.nextInt(store.nodes().size())));
          awaitCalls(clients, written, read);
          faults.undo();
        }
      }
    } finally {
      ended.set(true);
      clients.join();
    }
  }

  private static void awaitCalls(Workers clients, AtomicInteger... counts) throws Exception {
    for (AtomicInteger count : counts) {
      int before = count.get();
      awaitDespiteFaults(
          "more calls to succeed", () -> clients.hasFailed() || count.get() > before + 50);
    }
  }

  private static void call(AtomicInteger count, Runnable call) {
    try {
      call.run();
      count.incrementAndGet();
    } catch (KvException e) {
      assertAllowedError(e);
    }
  }

  private void assertAtomicReads(Keyspace keyspace, List<Bytes> keys, Consistency level) {
    ReadOptions options = ReadOptions.of(level);
    assertAllOrNothing(keyspace.getAll(keys, options).values(), level);
    assertAllOrNothing(keyspace.scan(Scan.prefix(key("{t}")).with(options)).entries(), level);
  }

  private static void assertAllOrNothing(Collection<Entry> entries, Consistency level) {
    assertThat(entries)
        .as("entries of one batch, read at level %s", level)
        .satisfiesAnyOf(
            none -> assertThat(none).isEmpty(),
            all -> {
              assertThat(all).hasSize(3);
              assertThat(all.stream().map(Entry::value).distinct()).hasSize(1);
              assertThat(all.stream().map(Entry::version).distinct()).hasSize(1);
            });
  }
}
