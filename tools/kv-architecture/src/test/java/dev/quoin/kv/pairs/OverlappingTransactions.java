package dev.quoin.kv.pairs;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.TransactionHistory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A lasting load of transactions across shards, which append to lists, with wide reads beside them.
 * The writers of a round go on until its reads have ended, so a read that waits for a moment
 * without locks makes no progress. A {@link TransactionHistory} judges what the reads return.
 */
final class OverlappingTransactions implements Caller {
  private static final String NAME = Kv.DEFAULT_KEYSPACE;
  private static final String PREFIX = "Overlapping/";
  private static final int WRITERS = 32;
  private static final int LISTS_PER_WRITER = 3;

  private static final Duration MAX_READ_TIME = Duration.ofSeconds(2);

  /** So many writers are costly to simulate, so the rounds in between have one. */
  private static final Duration CROWD_INTERVAL = Duration.ofSeconds(60);

  private final OrdinaryTenant tenant;
  private final Kv writers;
  private final Keyspace reader;
  private long crowdAtNanos;
  private int crowds;

  OverlappingTransactions(OrdinaryTenant tenant) {
    this.tenant = tenant;
    this.writers = tenant.newKv();
    this.reader = tenant.newKv().keyspace(NAME);
    this.crowdAtNanos = tenant.nanos();
  }

  @Override
  public void round(String id) {
    boolean isCrowded = tenant.allowsCrowds() && tenant.nanos() - crowdAtNanos >= 0;
    if (isCrowded) {
      crowdAtNanos = tenant.nanos() + CROWD_INTERVAL.toNanos();
      crowds++;
    }
    reader.deleteRange(KeyRange.prefix(utf8(PREFIX)));
    new Round(PREFIX + id + "/", isCrowded ? WRITERS : 1).run();
  }

  private final class Round {
    private final TransactionHistory history = new TransactionHistory();
    private final Scan scan;
    private final List<String> lists;
    private final int count;
    private int commits;
    private int running;
    private boolean isOver;
    private @Nullable KvException failure;

    Round(String prefix, int count) {
      this.scan = Scan.prefix(utf8(prefix));
      this.count = count;
      this.lists = IntStream.range(0, count * LISTS_PER_WRITER).mapToObj(i -> prefix + i).toList();
    }

    void run() {
      for (int i = 0; i < count; i++) {
        List<String> own = lists.subList(i * LISTS_PER_WRITER, (i + 1) * LISTS_PER_WRITER);
        running++;
        tenant.startThread(() -> append(own));
      }
      try {
        tenant.pauseUntil(() -> commits >= 2 * count || failure != null || running == 0);
        read();
      } finally {
        isOver = true;
        tenant.pauseUntil(() -> running == 0);
      }
      if (failure != null) {
        throw failure;
      }
      history.check(contents(reader.scan(scan).entries()));
    }

    /** A get may show a transaction on one shard, which the next read must show on all. */
    private void read() {
      long began = tenant.nanos();
      Bytes first = utf8(lists.get(0));
      judge(lists.subList(0, 1), () -> reader.get(first).stream().toList());
      List<Bytes> keys = lists.stream().map(Bytes::utf8).toList();
      judge(lists, () -> reader.scan(scan).entries());
      assertThat(reader.count(scan.range())).isLessThanOrEqualTo(keys.size());
      reader.getAll(keys, ReadOptions.of(Consistency.SEQUENTIAL));
      if (crowds % 3 == 0) {
        judge(lists, () -> reader.getAll(keys).values());
      }
      if (!tenant.wasDisturbedSince(began)) {
        assertThat(Duration.ofNanos(tenant.nanos() - began))
            .as("the time without progress of a read beside transactions")
            .isLessThan(MAX_READ_TIME);
      }
    }

    /** Each shard is read at an instant of its own, so each list counts as a read by itself. */
    private void judge(List<String> names, Supplier<Collection<Entry>> read) {
      long began = tenant.nanos();
      Map<String, String> found = contents(read.get());
      for (String list : names) {
        Map<String, String> one = Map.of(list, found.getOrDefault(list, ""));
        String name = "read of " + list + " at " + began;
        history.add(
            new TransactionHistory.Done(name, began, tenant.nanos(), Fate.DONE, one, Set.of()));
      }
    }

    private Map<String, String> contents(Collection<Entry> entries) {
      Map<String, String> contents = new HashMap<>();
      lists.forEach(list -> contents.put(list, ""));
      entries.forEach(entry -> contents.put(entry.key().toUtf8(), entry.value().toUtf8()));
      return contents;
    }

    /** No other writer has these lists, so their contents need no read. */
    private void append(List<String> own) {
      try {
        // A read that starves has failed by then, and the lists would only fill the disks.
        long end = tenant.nanos() + MAX_READ_TIME.plusMillis(500).toNanos();
        for (String names = ""; !isOver && tenant.nanos() - end < 0; ) {
          long began = tenant.nanos();
          String name = String.valueOf(++commits);
          Map<String, String> before = new HashMap<>();
          TransactionRequest.Builder request = TransactionRequest.builder();
          String after = TransactionHistory.append(names, name);
          for (String list : own) {
            before.put(list, names);
            request.then(TransactionRequest.Operation.put(NAME, utf8(list), utf8(after)));
          }
          writers.transact(request.build());
          history.add(
              new TransactionHistory.Done(
                  name, began, tenant.nanos(), Fate.DONE, before, Set.copyOf(own)));
          names = after;
          // Otherwise the writers soon share their log entries, and release their locks together.
          tenant.pauseBriefly();
        }
      } catch (KvException e) {
        failure = e;
      } finally {
        running--;
      }
    }
  }
}
