package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.core.session.ReplicaSessions;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A command's view of a replica: the engine, overlaid with the pending changes of earlier commands
 * and log entries, which are finally written as one batch. One log entry may change at most {@link
 * #MAX_LOG_ENTRY_BYTES}, so it fits in a batch of every engine. The count is the same on every
 * replica, however entries are batched.
 */
final class Overlay implements WriteView, ReplicaSessions.Records {

  /** The maximum of the pending size plus the encoded size of a log entry that joins the batch. */
  private static final long MAX_JOINED_BYTES = 4L << 20;

  /**
   * The maximum size of one log entry's changes and large results. The rest of the smallest engine
   * batch is for the entries that it joins, and for small results.
   */
  private static final long MAX_WITH_RESULTS_BYTES =
      EngineLimits.GUARANTEED_BATCH_BYTES - MAX_JOINED_BYTES - (1 << 20);

  /** The approximate memory of a change here, in the history and in the engine's batch. */
  private static final int CHANGE_MEMORY_BYTES = 512;

  /** Small batches do not count against the working memory, and so never wait for it. */
  private static final int MAX_UNREPORTED_BYTES = 1 << 20;

  /** The size at which a record of changed keys is full. */
  private static final int CHANGED_BYTES = 64 << 10;

  private final StorageEngine engine;
  private final Tables tables;
  private final EntryChanges changeLog;
  private final LongConsumer memory;

  /** The pending changes in order. Unconditional puts only append to this list. */
  private final List<Change> changes = new ArrayList<>();

  /** The last of the first {@link #indexed} changes for each key. Updated when a command reads. */
  private final Map<Integer, TreeMap<Bytes, Change>> index = new HashMap<>();

  private int indexed;

  private final Map<Bytes, Optional<Bytes>> sessions = new TreeMap<>();
  private final Map<Bytes, Optional<Bytes>> transactions = new TreeMap<>();
  private final List<RawRow> rawRows = new ArrayList<>();

  /** The keys that the current log entry has changed, or null unless the group is being split. */
  private @Nullable BinaryWriter changedKeys;

  private int changedParts;
  private int addedRecords;
  private ValueHeader stamp = new ValueHeader(0, 0, 0, ValueHeader.NEVER);
  private long expiryTime;
  private long firstEndMillis;
  private boolean isMuted;

  /** What the current log entry has used of {@link #MAX_LOG_ENTRY_BYTES}. */
  private long entryBytes;

  // The size of the pending keys and stored values, now and when the current log entry began.
  private long allBytes;
  private long earlierBytes;

  /**
   * A row that no command reads before it is written, or its deletion if {@code stored} is null.
   */
  private record RawRow(Table table, Bytes key, @Nullable Bytes stored) {}

  /** A pending write, or a deletion if the header is null. */
  private record Change(int keyspace, Bytes key, @Nullable ValueHeader header, Bytes value) {}

  /**
   * Creates an empty overlay.
   *
   * @param changeLog receives the changes, for watches
   * @param memory receives the number of bytes that the overlay and its command hold
   */
  Overlay(StorageEngine engine, Tables tables, EntryChanges changeLog, LongConsumer memory) {
    this.memory = memory;
    this.engine = engine;
    this.tables = tables;
    this.changeLog = changeLog;
  }

  /** Starts a log entry and resets the size budget. */
  void beginEntry() {
    entryBytes = 0;
    earlierBytes = allBytes;
    changedParts = 0;
  }

  /** Ends a log entry. */
  void endEntry() {
    if (changedKeys != null && changedKeys.length() > 0) {
      saveChangedKeys(changedKeys);
    }
  }

  /** Sets whether the keys that change are recorded for {@link ParentRows}. */
  void trackChanges(boolean isWanted) {
    if (isWanted != (changedKeys != null)) {
      changedKeys = isWanted ? new BinaryWriter() : null;
    }
  }

  private void track(int table, Bytes key) {
    BinaryWriter keys = changedKeys;
    if (keys != null) {
      entryBytes += key.length();
      if (keys.number(table + 1L).bytes(key).length() >= CHANGED_BYTES) {
        saveChangedKeys(keys);
      }
    }
  }

  private void saveChangedKeys(BinaryWriter keys) {
    Bytes key = ParentRows.changedKey(stamp.index(), changedParts++);
    raw(tables.changed(), key, MetaRecord.seal(key, keys.finish()));
    changedKeys = new BinaryWriter();
  }

  /** Writes a row as it is, or deletes it if {@code stored} is null. */
  void raw(Table table, Bytes key, @Nullable Bytes stored) {
    rawRows.add(new RawRow(table, key, stored));
    allBytes += key.length() + (stored == null ? 0 : stored.length());
  }

  /** Starts a command whose writes get this header. Expiry is evaluated at the header's time. */
  void beginCommand(ValueHeader header) {
    beginCommand(header, header.timestamp());
  }

  /** Like {@link #beginCommand(ValueHeader)}, but evaluates expiry at the time {@code asOf}. */
  void beginCommand(ValueHeader header, long asOf) {
    stamp = header;
    expiryTime = asOf;
    firstEndMillis = Result.Prepared.FOREVER;
    isMuted = false;
  }

  /** Returns when the first of the entries that this command has found will expire. */
  long firstEndMillis() {
    return firstEndMillis;
  }

  /** Keeps the changes of this command out of the history. */
  void mute() {
    isMuted = true;
  }

  @Override
  public ValueHeader stamp() {
    return stamp;
  }

  /** Returns whether another log entry may be added before the changes must be written. */
  boolean hasRoomFor(LogEntry entry) {
    return allBytes + (long) changes.size() * CHANGE_BYTES + entry.payload().length()
        <= MAX_JOINED_BYTES;
  }

  /** Returns how many bytes of results the sessions may store for the current log entry. */
  long roomForResults() {
    return Math.min(WriteCost.MAX_RESULT_BYTES, MAX_WITH_RESULTS_BYTES - (allBytes - earlierBytes));
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    StoredEntry found = stored(keyspace, key);
    return found == null || isExpired(keyspace, found.header()) ? null : found;
  }

  /** Returns an entry even if it has expired, or null if it is absent. */
  private @Nullable StoredEntry stored(int keyspace, Bytes key) {
    Map<Bytes, Change> pending = pending(keyspace);
    Change change = pending == null ? null : pending.get(key);
    if (change != null) {
      return change.header() == null ? null : new StoredEntry(change.header(), change.value());
    }
    return tables.stored(keyspace, key);
  }

  /**
   * Deletes expired entries and their index records.
   *
   * @param from see {@link Command.RemoveExpired}
   * @param prepared the prepared transactions, whose locked entries are skipped
   * @return the number of entries deleted, and whether more are due
   */
  Result removeExpired(long from, PreparedTransactions prepared) {
    List<ExpirySweep.Due> records = new ArrayList<>();
    long bytes = 0;
    boolean more = false;
    long now = HybridLogicalClock.millis(stamp.timestamp());
    try (Keys due = keys(ExpiryIndex.KEYSPACE, ExpiryIndex.due(from, now))) {
      while (!more && due.next()) {
        Bytes record = due.key();
        StoredEntry pointer = Objects.requireNonNull(stored(ExpiryIndex.KEYSPACE, record));
        ExpiryIndex.Place place = ExpiryIndex.place(record, pointer.value());
        if (prepared.isLocked(place.keyspace(), place.key())) {
          continue;
        }
        boolean isEndedLease =
            place.keyspace() == ExpiryIndex.KEYSPACE
                && LeaseIndex.endMillis(stored(ExpiryIndex.KEYSPACE, place.key())) <= now;
        if (isEndedLease && prepared.holdsExpired(stamp.timestamp())) {
          continue; // Without its record, a lease counts as ended at any time.
        }
        bytes +=
            record.length()
                + WriteView.countedBytes(place.key())
                + (isEndedLease ? LeaseIndex.maxReapBytes() : 0);
        more =
            records.size() == ExpirySweep.RECORDS_PER_COMMAND
                || !hasRoom(2 * records.size() + 2, bytes);
        if (!more) {
          records.add(new ExpirySweep.Due(record, place));
        }
      }
    }
    Result.Deleted swept = ExpirySweep.remove(records, this, this::removeIfExpired);
    return new Result.Deleted(swept.count(), more || swept.more());
  }

  /** Deletes those of the given index records that exist and are stale. */
  Result removeStale(List<Bytes> records) {
    long now = HybridLogicalClock.millis(stamp.timestamp());
    int count = 0;
    for (Bytes record : records) {
      if (hasRoom(1, record.length())
          && exists(ExpiryIndex.KEYSPACE, record)
          && StaleRecords.isStale(record, this::stored, now)) {
        remove(ExpiryIndex.KEYSPACE, record);
        count++;
      }
    }
    return new Result.Deleted(count, false);
  }

  /** Executes {@link Command.Evict}. */
  Result evict(Command.Evict evict, PreparedTransactions prepared) {
    int count = 0;
    boolean more = false;
    for (Evictor.Victim victim : evict.victims()) {
      if (!hasRoom(1, WriteView.countedBytes(victim.key()))
          || prepared.isLocked(evict.keyspace(), victim.key())) {
        more = true;
      } else if (victim.removeFrom(this, evict.keyspace())) {
        count++;
      }
    }
    return new Result.Deleted(count, more);
  }

  /** Reports the puts to the evictors of their keyspaces, which are given by number. */
  void reportPuts(Map<Integer, Evictor> evictors) {
    for (Change change : changes) {
      Evictor evictor = change.header() == null ? null : evictors.get(change.keyspace());
      if (evictor != null) {
        evictor.written(1, (long) change.key().length() + change.value().length());
      }
    }
  }

  /** Returns the number of puts to the expiry index. */
  int addedRecords() {
    return addedRecords;
  }

  private boolean removeIfExpired(ExpiryIndex.Place place) {
    StoredEntry entry = stored(place.keyspace(), place.key());
    if (entry == null || !isExpired(place.keyspace(), entry.header())) {
      return false;
    }
    remove(place.keyspace(), place.key());
    changeLog.expired(entry);
    return true;
  }

  /** Extends leases by the clock jump from {@code from} to the time of the current command. */
  void extendLeases(long from) {
    if (tables.has(ExpiryIndex.KEYSPACE) || pending(ExpiryIndex.KEYSPACE) != null) {
      LeaseIndex.extend(from, stamp.timestamp(), Command.Advance.MAX_LEASES, this);
    }
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    long tracked =
        changedKeys == null
            ? 0
            : Math.min(keysAndValues, (long) count * EngineLimits.GUARANTEED_KEY_BYTES);
    return entryBytes + keysAndValues + tracked + (long) count * CHANGE_BYTES
        <= MAX_LOG_ENTRY_BYTES;
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    addedRecords += keyspace == ExpiryIndex.KEYSPACE ? 1 : 0;
    change(new Change(keyspace, key, header, value));
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    change(new Change(keyspace, key, null, Bytes.EMPTY));
  }

  /** Returns the size of the largest record that the engine accepts. */
  int maxRecordBytes() {
    return engine.limits().valueBytes();
  }

  /** Writes a transaction record, or deletes it if {@code record} is null. */
  void transaction(Bytes key, @Nullable Bytes record) {
    transactions.put(key, Optional.ofNullable(record));
    allBytes += key.length() + (record == null ? 0 : record.length());
  }

  @Override
  public @Nullable Bytes readSession(Bytes key) {
    Optional<Bytes> pending = sessions.get(key);
    return pending == null ? engine.get(tables.session(), key) : pending.orElse(null);
  }

  @Override
  public void writeSession(Bytes key, @Nullable Bytes record) {
    sessions.put(key, Optional.ofNullable(record));
    track(CopyPage.SESSIONS, key);
    allBytes += key.length() + (record == null ? 0 : record.length());
  }

  @Override
  public MergedKeys keys(int keyspace, KeyRange range) {
    Table table = tables.of(keyspace);
    return new MergedKeys(
        keyspace, table, engine.scan(table, ScanRange.forward(range)), pending(keyspace, range));
  }

  @Override
  public Result.Measured measure(int keyspace, KeyRange range, long maxCount) {
    if (!tables.has(keyspace) && pending(keyspace) == null) {
      return new Result.Measured(0, 0);
    }
    long count = 0;
    long digest = 0;
    try (MergedKeys keys = keys(keyspace, range)) {
      while (count <= maxCount && keys.next()) {
        if (!keys.isExpired()) {
          count++;
          digest += Check.digest(keys.key(), keys.version);
        }
      }
    }
    return new Result.Measured(count, digest);
  }

  /**
   * Writes the changes of the expiry index at once if they may not fit in one engine batch with the
   * rest. {@link #hasRoom} counts too little for the index records of the longest keys.
   *
   * <p>The current log entry must be a single batch operation. Its index records are hints that it
   * does not read, so it has the same effect if it is applied again after a crash.
   */
  void writeIndexAheadIfTooLarge(Durability durability) {
    if (earlierBytes == 0
        && allBytes > MAX_WITH_RESULTS_BYTES
        && pending(ExpiryIndex.KEYSPACE) != null) {
      try (WriteBatch batch = engine.newBatch()) {
        write(Objects.requireNonNull(index.remove(ExpiryIndex.KEYSPACE)).values(), batch);
        engine.write(batch, durability);
      }
    }
  }

  void writeTo(WriteBatch batch) {
    for (RawRow row : rawRows) {
      if (row.stored() == null) {
        batch.delete(row.table(), row.key());
      } else {
        batch.put(row.table(), row.key(), row.stored());
      }
    }

    // The index has dropped the changes that later ones replaced.
    index.values().forEach(latest -> write(latest.values(), batch));
    write(changes.subList(indexed, changes.size()), batch);
    if (!sessions.isEmpty()) {
      write(sessions, tables.session(), batch);
    }
    if (!transactions.isEmpty()) {
      write(transactions, tables.transaction(), batch);
    }
  }

  private void write(Collection<Change> ordered, WriteBatch batch) {
    Table table = null;
    int keyspace = 0;
    for (Change change : ordered) {
      if (table == null || change.keyspace() != keyspace) {
        keyspace = change.keyspace();
        table = tables.of(keyspace);
      }
      ValueHeader header = change.header();
      if (header == null) {
        batch.delete(table, change.key());
      } else {
        batch.put(table, change.key(), header.encode(change.key(), change.value()), change.value());
      }
    }
  }

  private static void write(Map<Bytes, Optional<Bytes>> records, Table table, WriteBatch batch) {
    for (Map.Entry<Bytes, Optional<Bytes>> change : records.entrySet()) {
      Bytes record = change.getValue().orElse(null);
      if (record == null) {
        batch.delete(table, change.getKey());
      } else {
        batch.put(table, change.getKey(), record);
      }
    }
  }

  private void change(Change change) {
    if (change.keyspace() != ExpiryIndex.KEYSPACE && !isMuted) {
      recordChange(change.keyspace(), change.key(), change);
    }
    changes.add(change);
    track(change.keyspace(), change.key());
    long size = (long) change.key().length() + change.value().length();
    entryBytes += size + CHANGE_BYTES;
    allBytes += size + (change.header() == null ? 0 : change.header().bytes());
    hold(0);
  }

  @Override
  public void hold(long bytes) {
    long held = bytes + allBytes + (long) changes.size() * CHANGE_MEMORY_BYTES;
    if (held > MAX_UNREPORTED_BYTES) {
      memory.accept(held);
    }
  }

  /** Returns the approximate size of the changes of the current log entry. */
  long entryBytes() {
    return entryBytes;
  }

  /** Returns the last pending change of each key in a keyspace, or null if there are none. */
  private @Nullable NavigableMap<Bytes, Change> pending(int keyspace) {
    for (; indexed < changes.size(); indexed++) {
      Change change = changes.get(indexed);
      index.computeIfAbsent(change.keyspace(), number -> new TreeMap<>()).put(change.key(), change);
    }
    return index.get(keyspace);
  }

  /** Records a change for watches. Always checks that a deleted entry exists, so replicas agree. */
  private void recordChange(int keyspace, Bytes key, Change change) {
    ValueHeader header = change.header();
    if (header != null) {
      changeLog.add(keyspace, key, change.value(), header);
    } else if (exists(keyspace, key)) {
      changeLog.add(keyspace, key, null, stamp);
    } else {
      changeLog.skip();
      return;
    }
    if (changeLog.keepsPrevious(keyspace)) {
      recordPrevious(keyspace, key);
    }
  }

  private boolean exists(int keyspace, Bytes key) {
    Map<Bytes, Change> pending = pending(keyspace);
    Change change = pending == null ? null : pending.get(key);
    return change != null
        ? change.header() != null
        : tables.has(keyspace) && engine.get(tables.of(keyspace), key) != null;
  }

  /** A damaged entry must not fail the write. Watches then get it from another replica. */
  private void recordPrevious(int keyspace, Bytes key) {
    try {
      changeLog.replaced(find(keyspace, key));
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
    }
  }

  private NavigableMap<Bytes, Change> pending(int keyspace, KeyRange range) {
    NavigableMap<Bytes, Change> pending = pending(keyspace);
    if (pending == null || range.isEmpty()) {
      return Collections.emptyNavigableMap();
    }
    if (range.from() != null) {
      pending = pending.tailMap(range.from(), true);
    }
    return range.to() == null ? pending : pending.headMap(range.to(), false);
  }

  private boolean isExpired(int keyspace, ValueHeader header) {
    if (header.expiresAtMillis() == ValueHeader.NEVER) {
      return false;
    }
    long end =
        header.lease() == 0
            ? header.expiresAtMillis()
            : LeaseIndex.endMillis(
                stored(ExpiryIndex.KEYSPACE, LeaseIndex.key(keyspace, header.lease())));
    if (HybridLogicalClock.millis(expiryTime) >= end) {
      return true;
    }
    firstEndMillis = Math.min(firstEndMillis, end);
    return false;
  }

  /** A cursor over the engine's keys merged with the pending changes. */
  final class MergedKeys implements Keys {
    private final int keyspace;
    private final Table table;
    private final Cursor engineKeys;
    private final Iterator<Map.Entry<Bytes, Change>> pending;
    private Map.@Nullable Entry<Bytes, Change> nextPending;
    private boolean begun;
    private boolean hasEngineKey;
    private Bytes key = Bytes.EMPTY;
    private boolean expired;
    private int valueBytes;
    private Version version = new Version(0, 0);

    private MergedKeys(
        int keyspace, Table table, Cursor engineKeys, NavigableMap<Bytes, Change> pending) {
      this.keyspace = keyspace;
      this.table = table;
      this.engineKeys = engineKeys;
      this.pending = pending.entrySet().iterator();
    }

    private Map.@Nullable Entry<Bytes, Change> advance() {
      return pending.hasNext() ? pending.next() : null;
    }

    @Override
    public boolean next() {
      if (!begun) {
        begun = true;
        nextPending = advance();
        hasEngineKey = engineKeys.next();
      }
      ValueHeader header = null;
      while (header == null && (hasEngineKey || nextPending != null)) {
        int order =
            nextPending == null
                ? -1
                : hasEngineKey ? engineKeys.key().compareTo(nextPending.getKey()) : 1;
        if (nextPending != null && order >= 0) {
          key = nextPending.getKey();
          header = nextPending.getValue().header();
          valueBytes = nextPending.getValue().value().length();
          nextPending = advance();
        } else {
          key = engineKeys.key();
          Bytes stored = engineKeys.value();
          header = ValueHeader.decode(table.name(), key, stored);
          valueBytes = stored.length() - header.bytes();
        }
        if (order <= 0) {
          hasEngineKey = engineKeys.next();
        }
      }
      expired = header != null && Overlay.this.isExpired(keyspace, header);
      version = header == null ? version : header.version();
      return header != null;
    }

    @Override
    public Bytes key() {
      return key;
    }

    @Override
    public boolean isExpired() {
      return expired;
    }

    @Override
    public int valueBytes() {
      return valueBytes;
    }

    @Override
    public void close() {
      engineKeys.close();
    }
  }
}
