package dev.quoin.kv.storage.rocks;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.RocksDBException;
import org.rocksdb.WalProcessingOption;

/**
 * Ends the replay of a read-only store where {@link LogRepair} would cut the logs. RocksDB calls it
 * on the opening thread, for each record of the logs that are not obsolete.
 */
final class ReplayFilter extends AbstractWalFilter {
  private static final LogRecordFoundResult SKIP =
      new LogRecordFoundResult(WalProcessingOption.IGNORE_CURRENT_RECORD, false);

  /** The sequence numbers at which the replay may start. */
  private final Set<Long> starts = new HashSet<>();

  private long next = LogExtent.NONE;

  ReplayFilter(WriteAheadLogs found) {
    boolean afterLostLog = false;
    for (WriteAheadLogs.Log log : found.logs()) {
      if (!afterLostLog || log.intact().first() <= found.synced() + 1) {
        starts.add(log.intact().first());
      }
      afterLostLog |= !log.intact().hasRecords();
    }
  }

  @Override
  public LogRecordFoundResult logRecordFound(
      long number, String name, org.rocksdb.WriteBatch batch, org.rocksdb.WriteBatch replacement) {
    long sequence;
    try {
      sequence = ByteBuffer.wrap(batch.data()).order(ByteOrder.LITTLE_ENDIAN).getLong();
    } catch (RocksDBException e) {
      return new LogRecordFoundResult(WalProcessingOption.CORRUPTED_RECORD, false);
    }
    if (next == LogExtent.NONE ? !starts.contains(sequence) : sequence != next) {
      return SKIP;
    }
    next = sequence + batch.count();
    return LogRecordFoundResult.CONTINUE_UNCHANGED;
  }

  @Override
  public void columnFamilyLogNumberMap(Map<Integer, Long> logs, Map<String, Integer> families) {}

  @Override
  public String name() {
    return "quoin";
  }
}
