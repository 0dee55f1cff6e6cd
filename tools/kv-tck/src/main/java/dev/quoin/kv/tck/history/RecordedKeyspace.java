package dev.quoin.kv.tck.history;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Call;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace wrapper that records its calls in a {@link History}. Calls return and fail like those
 * of the keyspace, except that a failed condition returns null. Failed reads are not recorded,
 * because they reveal nothing. Thread-safe.
 */
public final class RecordedKeyspace {
  private final Keyspace keyspace;
  private final History history;
  private final String session;

  /**
   * Creates a wrapper that records in {@code history}.
   *
   * @param session the name of the keyspace's session, which must be the same for all keyspaces of
   *     one {@link dev.quoin.kv.Kv} and differ between clients
   */
  public RecordedKeyspace(Keyspace keyspace, History history, String session) {
    this.keyspace = keyspace;
    this.history = history;
    this.session = session;
  }

  private void add(Bytes key, long began, Call call) {
    history.add(new Operation(session, key, began, System.nanoTime(), call));
  }

  /** Returns the entry of a key, or null if it is absent. */
  public @Nullable Entry get(Bytes key, Consistency consistency) {
    long began = System.nanoTime();
    Entry found = keyspace.get(key, ReadOptions.of(consistency)).orElse(null);
    add(key, began, new Read(consistency, found));
    return found;
  }

  /** Returns the entries of those keys that are present, and records a read of every key. */
  public Map<Bytes, Entry> getAll(List<Bytes> keys, Consistency consistency) {
    long began = System.nanoTime();
    Map<Bytes, Entry> found = keyspace.getAll(keys, ReadOptions.of(consistency));
    keys.forEach(key -> add(key, began, new Read(consistency, found.get(key))));
    return found;
  }

  /**
   * Reads all pages of a scan and returns the entries by key.
   *
   * @param keys the keys to record a read for, present or not; the scan must cover all of them
   */
  public Map<Bytes, Entry> scan(Scan scan, Collection<Bytes> keys, Consistency consistency) {
    long began = System.nanoTime();
    Map<Bytes, Entry> found = new HashMap<>();
    new ScanIterator(keyspace, scan.with(ReadOptions.of(consistency)))
        .forEachRemaining(entry -> found.put(entry.key(), entry));
    keys.forEach(key -> add(key, began, new Read(consistency, found.get(key))));
    return found;
  }

  /** Puts a value unique to this key. Returns its version, or null if the condition fails. */
  public @Nullable Version put(Bytes key, Bytes value, PutOptions options) {
    return write(
        List.of(key),
        () -> keyspace.put(key, value, options),
        (none, fate, version) -> new Put(value, options, fate, version));
  }

  /** Deletes an entry. Returns whether it existed, or null if the condition fails. */
  public @Nullable Boolean delete(Bytes key, DeleteOptions options) {
    return write(
        List.of(key),
        () -> keyspace.delete(key, options),
        (none, fate, existed) -> new Delete(options, fate, existed));
  }

  /** Writes a batch, in which each key may occur only once, and returns its version. */
  public @Nullable Version batch(Batch batch) {
    Map<Bytes, Batch.Write> writes = new LinkedHashMap<>();
    batch.writes().forEach(each -> writes.put(each.key(), each));
    return write(
        writes.keySet(),
        () -> keyspace.batch(batch),
        (key, fate, version) ->
            writes.get(key) instanceof Batch.Put put
                ? new Put(put.value(), PutOptions.ALWAYS.expires(put.expiry()), fate, version)
                : new Delete(DeleteOptions.ALWAYS, fate, null));
  }

  /** Builds the record of a write for one of its keys. */
  private interface Recorder<T> {
    Call of(Bytes key, Fate fate, @Nullable T answer);
  }

  private <T> @Nullable T write(Collection<Bytes> keys, Supplier<T> call, Recorder<T> recorder) {
    long began = System.nanoTime();
    try {
      T answer = call.get();
      keys.forEach(key -> add(key, began, recorder.of(key, Fate.DONE, answer)));
      return answer;
    } catch (KvException e) {
      if (e.code() == ErrorCode.CONDITION_FAILED) {
        keys.forEach(key -> add(key, began, recorder.of(key, Fate.REFUSED, null)));
        return null;
      }
      Fate fate = e.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
      long ended = fate == Fate.IN_DOUBT ? Operation.NEVER : System.nanoTime();
      for (Bytes key : keys) {
        history.add(new Operation(session, key, began, ended, recorder.of(key, fate, null)));
      }
      throw e;
    }
  }
}
