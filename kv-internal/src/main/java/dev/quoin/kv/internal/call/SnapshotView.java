package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenReadView;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Implements {@link Kv#openView} and {@link Kv#read} for any store that executes the requests for
 * snapshots.
 */
public final class SnapshotView implements OpenReadView {
  private static final System.Logger LOG = System.getLogger(SnapshotView.class.getName());

  /** Short, because the caller is waiting and the snapshot also ends by itself. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final Store store;
  private final SnapshotRequests requests;
  private final Duration timeout;
  private final Bytes snapshot;
  private final AtomicBoolean hasEnded = new AtomicBoolean();

  private SnapshotView(Store store, SnapshotRequests requests, Duration timeout, Bytes snapshot) {
    this.store = store;
    this.requests = requests;
    this.timeout = timeout;
    this.snapshot = snapshot;
  }

  /** Opens a snapshot. {@code timeout} applies to each request. */
  public static OpenReadView open(
      Store store,
      SnapshotRequests requests,
      Duration timeout,
      Set<String> keyspaces,
      Duration lifetime) {
    Request.OpenSnapshot open =
        new Request.OpenSnapshot(
            keyspaces.stream()
                .sorted()
                .map(name -> new Request.OpenSnapshot.Part(name, KeyRange.all()))
                .toList(),
            lifetime.isNegative() ? 0 : Duration.ofNanos(Arguments.nanos(lifetime)).toMillis());
    Arguments.checkSnapshot(open);
    Bytes snapshot = ((Response.SnapshotOpened) requests.execute(open, timeout)).snapshot();
    return new SnapshotView(store, requests, timeout, snapshot);
  }

  @Override
  public void close() {
    if (hasEnded.getAndSet(true)) {
      return;
    }
    requests.ended();
    try {
      requests.execute(new Request.CloseSnapshot(snapshot), CLOSE_TIMEOUT);
    } catch (KvException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close a snapshot; it ends after its lifetime", e);
    }
  }

  private void checkOpen() {
    if (hasEnded.get()) {
      throw new IllegalStateException(
          "the view has ended; use it and its streams only until it is closed, or inside the function passed to read");
    }
  }

  /** Returns the request that executes a read in this view. */
  public Request inView(Request read) {
    checkOpen();
    return new Request.ReadSnapshot(snapshot, read);
  }

  private <T> T read(Request read, Decoder<T> decoder) {
    return decoder.decode(read, requests.execute(inView(read), timeout));
  }

  @Override
  public void checkSameStore(Keyspace keyspace) {
    if (store.isForeign(keyspace)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace %s belongs to another store than the view; get it from the Kv on which you open the view"
              .formatted(keyspace.name()));
    }
  }

  @Override
  public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
    return read(
        new Request.GetAll(keyspace, List.copyOf(keys), ReadOptions.DEFAULT), Decoders.ENTRIES);
  }

  @Override
  public Optional<Instant> expiry(String keyspace, Bytes key) {
    return read(new Request.GetExpiry(keyspace, key, ReadOptions.DEFAULT), Decoders.EXPIRY);
  }

  @Override
  public long count(String keyspace, KeyRange range) {
    return read(new Request.Count(keyspace, range), Decoders.COUNT);
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    return read(new Request.Scan(keyspace, scan.with(ReadOptions.DEFAULT), 1), Decoders.PAGE);
  }

  /** Checks each entry, so that a stream that escapes fails even if it has only one page. */
  @Override
  public Stream<Entry> stream(String keyspace, Scan scan) {
    checkOpen();
    return OpenReadView.super.stream(keyspace, scan).peek(entry -> checkOpen());
  }
}
