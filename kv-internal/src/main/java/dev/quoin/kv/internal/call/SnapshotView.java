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
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Kv#openView} and {@link Kv#read} for any store that executes the requests for
 * snapshots.
 */
public final class SnapshotView implements OpenReadView {
  private static final System.Logger LOG = System.getLogger(SnapshotView.class.getName());

  /** Short, because the caller is waiting and the snapshot also ends by itself. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Executes a request, and blocks until it has a response or the time is up. An interrupt must not
   * keep a snapshot from being closed.
   */
  public interface Requests {
    Response execute(Request request, Duration timeout);

    /** Called when the view has been closed. */
    default void ended() {}
  }

  private final Kv store;
  private final Requests requests;
  private final Duration timeout;
  private final Bytes snapshot;
  private final AtomicBoolean hasEnded = new AtomicBoolean();

  private SnapshotView(Kv store, Requests requests, Duration timeout, Bytes snapshot) {
    this.store = store;
    this.requests = requests;
    this.timeout = timeout;
    this.snapshot = snapshot;
  }

  /** Implements {@link Kv#read} for a store that implements {@link Kv#openView}. */
  public static <T extends @Nullable Object> T run(
      Kv store, Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    Objects.requireNonNull(work, "work");
    try (OpenReadView view = store.openView(keyspaces, lifetime)) {
      return work.apply(view);
    }
  }

  /** Opens a snapshot. {@code timeout} applies to each request. */
  public static OpenReadView open(
      Kv store, Requests requests, Duration timeout, Set<String> keyspaces, Duration lifetime) {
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

  private Response read(Request read) {
    return requests.execute(inView(read), timeout);
  }

  @Override
  public void checkSameStore(Keyspace keyspace) {
    if (StoreMember.isForeign(keyspace, store.keyspace(keyspace.name()))) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace %s belongs to another store than the view; get it from the Kv on which you open the view"
              .formatted(keyspace.name()));
    }
  }

  @Override
  public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
    Request request = new Request.GetAll(keyspace, List.copyOf(keys), ReadOptions.DEFAULT);
    Map<Bytes, Entry> found = new LinkedHashMap<>();
    ((Response.Entries) read(request)).entries().forEach(entry -> found.put(entry.key(), entry));
    return found;
  }

  @Override
  public Optional<Instant> expiry(String keyspace, Bytes key) {
    Request request = new Request.GetExpiry(keyspace, key, ReadOptions.DEFAULT);
    long millis = ((Response.Lifetime) read(request)).expiresAtMillis();
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  @Override
  public long count(String keyspace, KeyRange range) {
    return ((Response.Counted) read(new Request.Count(keyspace, range))).count();
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    Response.Page page =
        (Response.Page) read(new Request.Scan(keyspace, scan.with(ReadOptions.DEFAULT), 1));
    List<Entry> entries = page.entries();
    return new Page(
        entries, page.more() ? scan.after(entries.getLast().key(), entries.size()) : null);
  }

  /** Checks each entry, so that a stream that escapes fails even if it has only one page. */
  @Override
  public Stream<Entry> stream(String keyspace, Scan scan) {
    checkOpen();
    return OpenReadView.super.stream(keyspace, scan).peek(entry -> checkOpen());
  }
}
