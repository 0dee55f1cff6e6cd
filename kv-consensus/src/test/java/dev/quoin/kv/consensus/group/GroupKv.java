package dev.quoin.kv.consensus.group;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.replication.ReplicatedStore;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A minimal client of a {@link GroupOfThree}, which retries on random nodes until its deadline.
 * Writes are serialized in one session, so that it can safely resend a write that is in doubt.
 */
final class GroupKv implements Kv {
  private static final int KEYSPACE = 1;
  private static final long PAUSE_NANOS = 2_000_000;

  private static final long AVOID_NANOS = 1_000_000_000;

  /** The timeout of one attempt. */
  private static final long ATTEMPT_NANOS = 500_000_000;

  private final GroupOfThree group;
  private final List<String> known;
  private final long session = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  private final Object writing = new Object();
  private long sequence;
  private volatile @Nullable TestNode timedOut;
  private volatile long avoidedUntil;

  /** The highest log index that this session has seen. */
  private final AtomicLong seen = new AtomicLong();

  GroupKv(GroupOfThree group, List<String> known) {
    this.group = group;
    this.known = known;
  }

  /** A request to one node. */
  private interface Attempt<T> {
    CompletableFuture<T> at(TestNode node, long deadlineNanos);
  }

  /** Retries until an attempt succeeds or the deadline passes. */
  private <T> T retry(long deadlineNanos, boolean write, Attempt<T> attempt) {
    boolean inDoubt = false;
    KvException last = KvException.notApplied(ErrorCode.UNAVAILABLE, "no node is available");
    while (deadlineNanos - System.nanoTime() > 0) {
      TestNode node = choose(write);
      if (node != null) {
        long until = Math.min(deadlineNanos, System.nanoTime() + ATTEMPT_NANOS);
        // Asynchronous, because a paused node blocks its caller.
        CompletableFuture<T> answer =
            CompletableFuture.completedFuture(node)
                .thenComposeAsync(
                    target -> attempt.at(target, until), Platform.system().scheduler()::execute);
        try {
          return answer.get(until - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          inDoubt |= write;
          timedOut = node;
          avoidedUntil = System.nanoTime() + AVOID_NANOS;
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        } catch (ExecutionException e) {
          last = (KvException) e.getCause();
          inDoubt |= last.outcome() != Outcome.NOT_APPLIED;
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    throw new KvException(
        last.code() == ErrorCode.CLOSED ? ErrorCode.UNAVAILABLE : last.code(),
        inDoubt ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
        last.getMessage(),
        last);
  }

  /** Returns a random known node or, for a write, that node's leader. */
  private @Nullable TestNode choose(boolean write) {
    String name = known.get(ThreadLocalRandom.current().nextInt(known.size()));
    TestNode node = group.node(name);
    NodeId leader = node == null || !write ? null : node.replica.member().leader();
    if (leader == null) {
      return write ? null : unlessAvoided(node);
    }
    return group.canReach(name, leader.name()) ? unlessAvoided(group.node(leader.name())) : null;
  }

  /** Returns null for a node that recently timed out, unless it is the only known node. */
  private @Nullable TestNode unlessAvoided(@Nullable TestNode node) {
    boolean avoided = node == timedOut && known.size() > 1 && avoidedUntil - System.nanoTime() > 0;
    return avoided ? null : node;
  }

  @Override
  public Keyspace keyspace(String name) {
    return new Entries(name, Duration.ofSeconds(10));
  }

  @Override
  public Set<String> keyspaces() {
    return Set.of(ReplicatedStore.KEYSPACE);
  }

  @Override
  public void close() {}

  private final class Entries implements Keyspace {
    private final String name;
    private final Duration timeout;

    Entries(String name, Duration timeout) {
      this.name = name;
      this.timeout = timeout;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public Duration timeout() {
      return timeout;
    }

    @Override
    public Keyspace withTimeout(Duration other) {
      return new Entries(name, other);
    }

    @Override
    public AsyncKeyspace async() {
      throw new UnsupportedOperationException("only blocking calls are supported");
    }

    private <T extends Response> T read(Query query, ReadOptions options, Class<T> type) {
      Consistency level =
          options.consistency() == null ? Consistency.LINEARIZABLE : options.consistency();
      long least = seen.get();
      ReadResult reading =
          retry(
              System.nanoTime() + timeout.toNanos(),
              false,
              (node, until) -> node.replica.read(query, level, least, until));
      seen.accumulateAndGet(reading.index(), Math::max);
      return type.cast(reading.response());
    }

    private Result write(Command command) {
      long deadline = System.nanoTime() + timeout.toNanos();
      synchronized (writing) {
        if (sequence == 0) {
          submit(deadline, Submission.of(new Command.RegisterSession(session)));
        }
        sequence++;
        return submit(deadline, new Submission(session, sequence, sequence - 1, command));
      }
    }

    private Result submit(long deadline, Submission submission) {
      Applied applied =
          retry(deadline, true, (node, until) -> node.replica.submit(submission, until));
      seen.accumulateAndGet(applied.index(), Math::max);
      if (applied.result() instanceof Result.Refused refused) {
        throw new KvException(refused.code(), refused.outcome(), refused.message());
      }
      return applied.result();
    }

    @Override
    public Optional<Entry> get(Bytes key, ReadOptions options) {
      return Optional.ofNullable(
          read(new Query.Get(KEYSPACE, key), options, Response.Found.class).entry());
    }

    @Override
    public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
      Map<Bytes, Entry> found = new LinkedHashMap<>();
      read(new Query.GetAll(KEYSPACE, List.copyOf(keys)), options, Response.Entries.class)
          .entries()
          .forEach(entry -> found.put(entry.key(), entry));
      return found;
    }

    @Override
    public Version put(Bytes key, Bytes value, PutOptions options) {
      return put(key, value, Condition.of(options))
          .orElseThrow(() -> KvException.notApplied(ErrorCode.CONDITION_FAILED, "key " + key));
    }

    private Optional<Version> put(Bytes key, Bytes value, Condition condition) {
      Result result = write(new PutOperation(KEYSPACE, key, value, condition, 0));
      return result instanceof Result.Written written
          ? Optional.of(written.version())
          : Optional.empty();
    }

    @Override
    public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
      return put(key, value, Condition.ABSENT);
    }

    @Override
    public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
      return put(key, value, new Condition.VersionIs(expected));
    }

    @Override
    public boolean delete(Bytes key, DeleteOptions options) {
      Result result = write(new DeleteOperation(KEYSPACE, key, Condition.of(options)));
      if (result instanceof Result.ConditionFailed) {
        throw KvException.notApplied(ErrorCode.CONDITION_FAILED, "key " + key);
      }
      return ((Result.Deleted) result).count() > 0;
    }

    @Override
    public long deleteRange(KeyRange range) {
      return ((Result.Deleted) write(new DeleteRangeOperation(KEYSPACE, range, 10_000))).count();
    }

    @Override
    public Version batch(Batch batch) {
      for (Batch.Write each : batch.writes()) {
        RouteRule.tag().checkOneRoute(name, batch.writes().get(0).key(), each.key());
      }
      return ((Result.Written) write(new BatchOperation(KEYSPACE, batch.writes()))).version();
    }

    @Override
    public Page scan(Scan scan) {
      Response.Page page =
          read(new Query.ReadPage(KEYSPACE, scan), scan.readOptions(), Response.Page.class);
      List<Entry> entries = page.entries();
      return new Page(
          entries,
          page.more() ? scan.after(entries.get(entries.size() - 1).key(), entries.size()) : null);
    }

    @Override
    public long count(KeyRange range) {
      return read(new Query.Count(KEYSPACE, range), ReadOptions.DEFAULT, Response.Counted.class)
          .count();
    }
  }
}
