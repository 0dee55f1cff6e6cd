package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.QueuedJob.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue of jobs that can be added and completed in the application's transactions. Obtain one
 * from {@link RecordStore#queue}. Thread-safe.
 *
 * <p>Every job runs at least once, or becomes a dead letter. It can run again after a failure, but
 * the writes of a transaction that calls {@link Job#complete} take effect exactly once. Jobs start
 * roughly in the order in which they are due, and any number of processes may run workers.
 *
 * <p>Adding a job takes one write. Idle workers watch the queue and scan it once a second. A watch
 * makes the store keep its change history.
 *
 * @param <T> the type of payloads
 */
public final class WorkQueue<T> extends QueueWriter<T> {
  WorkQueue(QueueLayout layout, Codec<T> codec) {
    super(layout, codec, null);
  }

  /**
   * Returns a view whose writes belong to a transaction of the same store. Calls on the queue
   * itself never do, even inside the transaction function.
   *
   * <p>In the view, {@code addIfAbsent} takes one read, and {@code add} takes none.
   */
  public QueueWriter<T> in(Transaction transaction) {
    return new QueueWriter<>(layout, codec, requireNonNull(transaction, "transaction"));
  }

  /** Starts workers with {@linkplain WorkerOptions#DEFAULT default options}. */
  public Workers start(int concurrency, JobHandler<T> handler) {
    return start(concurrency, WorkerOptions.DEFAULT, handler);
  }

  /**
   * Starts workers, which run until they or the store are closed. The store need not be reachable
   * yet.
   *
   * @param concurrency the most jobs that they run at once
   * @throws IllegalArgumentException if the concurrency is not positive
   */
  public Workers start(int concurrency, WorkerOptions options, JobHandler<T> handler) {
    if (concurrency < 1) {
      throw new IllegalArgumentException("concurrency: " + concurrency + " (expected: > 0)");
    }
    requireNonNull(handler, "handler");
    return Workers.start(
        new WorkerLoop(
            layout,
            new OneTimeJobs(layout),
            concurrency,
            requireNonNull(options, "options"),
            claim ->
                handler.handle(
                    new Job<>(claim, layout.decodePayload(codec, claim.id, claim.payload)))));
  }

  /** Returns a job, or nothing if it has completed, was deleted or never existed. */
  public Optional<QueuedJob<T>> get(String id) {
    layout.checkId(id);
    Draft draft = Draft.reading(layout.context, layout.context.reads());
    draft.prefetch(layout.payloadKey(id));
    JobState state = layout.state(draft, id);
    if (state == null) {
      return Optional.empty();
    }
    return Optional.of(
        new QueuedJob<>(
            id,
            decodeIfPossible(id, draft.get(layout.payloadKey(id))),
            state.status(),
            state.attempts(),
            state.status() == Status.WAITING
                ? Optional.of(Instant.ofEpochMilli(state.millis()))
                : Optional.empty()));
  }

  /**
   * Returns the backlog and the number of dead letters, by this process's clock. It reads a bounded
   * number of keys, so it suits a queue of any length.
   *
   * <p>It reads at most 20,000 keys. On RocksDB, it also steps over the entries of recently
   * completed jobs.
   */
  public QueueStatus status() {
    return QueueStatus.of(layout);
  }

  /**
   * Counts the jobs, in time proportional to their number. The result is not a snapshot. To monitor
   * a queue, use {@link #status}.
   */
  public QueueCounts counts() {
    Map<Status, Long> counts = new EnumMap<>(Status.class);
    layout
        .context
        .reads()
        .forEachBatch(
            Scan.range(Keys.under(layout.states)),
            batch -> {
              for (Entry entry : batch) {
                counts.merge(
                    layout.decodeState(id(layout.states, entry), entry.value()).status(),
                    1L,
                    Long::sum);
              }
            });
    return new QueueCounts(
        counts.getOrDefault(Status.WAITING, 0L),
        counts.getOrDefault(Status.RUNNING, 0L),
        counts.getOrDefault(Status.DEAD, 0L));
  }

  /**
   * Returns the IDs of the waiting jobs in sorted order, which for generated IDs is oldest first.
   * The stream is lazy.
   */
  public Stream<String> waitingIds() {
    return layout.context.keyspace().typed(Codec.bytes(), JobState.CODEC).stream(
            Scan.range(Keys.under(layout.states)))
        .filter(entry -> entry.value().status() == Status.WAITING)
        .map(entry -> Keys.TEXT.decode(Keys.withoutPrefix(layout.states, entry.key())));
  }

  /**
   * Returns a page of the dead letters, sorted by ID; see {@link Keyspace#page}. It is shorter if
   * some are {@linkplain #retry retried} or {@linkplain #delete deleted} during the call.
   */
  public ResultPage<DeadLetter<T>> deadLetters(int size, @Nullable String token) {
    ResultPage<Entry> page =
        layout.context.keyspace().page(Scan.range(Keys.under(layout.dead)), size, token);
    Draft draft = Draft.reading(layout.context, layout.context.reads());
    for (Entry entry : page.entries()) {
      draft.prefetch(layout.stateKey(id(layout.dead, entry)));
      draft.prefetch(layout.payloadKey(id(layout.dead, entry)));
    }
    List<DeadLetter<T>> letters = new ArrayList<>();
    for (Entry entry : page.entries()) {
      String id = id(layout.dead, entry);
      JobState state = layout.state(draft, id);
      if (state != null && state.status() == Status.DEAD) {
        Optional<T> payload = decodeIfPossible(id, draft.get(layout.payloadKey(id)));
        letters.add(
            new DeadLetter<>(
                id,
                payload,
                state.attempts(),
                Instant.ofEpochMilli(state.millis()),
                entry.value().toUtf8()));
      }
    }
    return new ResultPage<>(letters, page.nextToken());
  }

  private Optional<T> decodeIfPossible(String id, @Nullable Bytes payload) {
    try {
      return Optional.of(layout.decodePayload(codec, id, payload));
    } catch (KvException undecodable) {
      return Optional.empty();
    }
  }

  private static String id(Bytes prefix, Entry entry) {
    return Keys.TEXT.decode(Keys.withoutPrefix(prefix, entry.key()));
  }
}
