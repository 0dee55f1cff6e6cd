package dev.quoin.kv.cluster.apply;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.eventual.CellCodec;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** A replica of an eventual shard. Its log has one command, a list of puts and tombstones. */
final class EventualShard implements Machine {
  private final Storage storage = new Storage();
  private final List<List<Cell>> log = new ArrayList<>();
  private LastWriteWinsStore store = open();

  /** Returns a log entry. Versions are few, so writes repeat, tie and arrive out of order. */
  static Bytes randomEntry(Choices choices) {
    long time = HybridLogicalClock.at(1_000L * choices.below(30));
    ValueHeader stamp =
        new ValueHeader(
            choices.orEdge(time),
            choices.oneOf(0, 1, -1),
            choices.orEdge(time),
            choices.orEdge(choices.oneOf(ValueHeader.NEVER, 20_000L)));
    boolean isBatch = choices.oneIn(2);
    Bytes value = isBatch ? utf8("1") : choices.value();
    List<Cell> cells = new ArrayList<>();
    for (Bytes key : isBatch ? choices.keys() : List.of(choices.key())) {
      int keyspace = choices.keyspace();
      cells.add(
          choices.oneIn(3)
              ? Cell.removal(keyspace, key, stamp)
              : Cell.put(keyspace, key, stamp, value));
    }
    return CellCodec.encode(choices.mutated(CellCodec.encode(cells), CellCodec::decode));
  }

  private LastWriteWinsStore open() {
    return LastWriteWinsStore.open(storage.engine(), Durability.BUFFERED);
  }

  @Override
  public List<Long> apply(List<Bytes> entries) {
    List<List<Cell>> writes = entries.stream().map(CellCodec::decode).toList();
    long[] winners = new long[writes.size()];
    store.mergeAll(writes, winners);
    log.addAll(writes);
    if (log.size() % 4 == 0) {
      store.mark(log.size());
    }
    return LongStream.of(winners).boxed().toList();
  }

  @Override
  public int restart(boolean fromSnapshot) {
    store.pages().close();
    if (fromSnapshot) {
      storage.switchToCheckpoint();
    }
    store = open();
    log.subList((int) store.position(), log.size()).forEach(store::merge);
    return log.size();
  }

  @Override
  public Map<?, ?> finish() {
    store.mark(log.size());
    Map<?, ?> rows = storage.rows();
    // Each replica sweeps at its own pace, so a sweep only has to accept what was stored.
    store.sweep(HybridLogicalClock.at(60_000));
    store.purge(Long.MAX_VALUE, true);
    return rows;
  }

  @Override
  public void close() {
    store.pages().close();
    storage.close();
  }
}
