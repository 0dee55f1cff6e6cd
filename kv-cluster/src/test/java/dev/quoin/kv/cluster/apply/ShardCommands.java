package dev.quoin.kv.cluster.apply;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.AppendOperation;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.IncrementOperation;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.ReadExpiryOperation;
import dev.quoin.kv.core.operation.ReadOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.spi.message.Edit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates the commands of a Raft shard. It reads a replica, so that many of them take effect. */
final class ShardCommands {
  private final Choices choices;
  private final RaftShard shard;
  private final Supplier<Command> commands;
  private final Supplier<Operation> steps;

  ShardCommands(Choices choices, RaftShard shard) {
    this.choices = choices;
    this.shard = shard;
    this.steps =
        choices.weighted(
            List.of(
                this::put,
                () -> new DeleteOperation(choices.keyspace(), choices.key(), condition()),
                () -> new ReadOperation(choices.keyspace(), choices.key()),
                () -> new ReadExpiryOperation(choices.keyspace(), choices.key()),
                () -> new IncrementOperation(choices.keyspace(), choices.key(), choices.orEdge(1)),
                () ->
                    new AppendOperation(
                        choices.keyspace(),
                        choices.key(),
                        choices.value(),
                        choices.oneOf(0, 1_000, CommandCodec.MAX_VALUE_BYTES)),
                () ->
                    new ExpireOperation(
                        choices.keyspace(),
                        choices.key(),
                        choices.orEdge(lifespan()),
                        choices.oneOf(Edit.When.values()),
                        0),
                this::lease));
    List<Supplier<Command>> writes =
        List.of(
            this::put,
            steps::get,
            this::batch,
            this::writeAll,
            () -> new TransactOperation(checks(), steps(), steps()),
            this::prepare,
            this::decide,
            () -> new Command.Resolve(preparedId(), choices.oneIn(3) ? 0 : time()));
    List<Supplier<Command>> others =
        List.of(
            () ->
                new DeleteRangeOperation(
                    choices.keyspace(), choices.range(), 1 + choices.below(3), choices.oneIn(2)),
            () -> new Command.Decline(choices.oneOf(0, Command.Decline.OFFSET, Integer.MAX_VALUE)),
            () -> new Command.Abort(id()),
            () -> new Command.Forget(id()),
            () -> new Command.RegisterSession(1 + choices.below(ShardLog.SESSIONS)),
            () -> new Command.ExpireSessions(choices.orEdge(time())),
            () -> new Command.RemoveExpired(Math.max(0, choices.orEdge(0))),
            () -> new Command.RemoveStale(choices.upTo(4, this::indexRecord)),
            () -> new Command.Evict(1, choices.upTo(3, this::victim)),
            () ->
                new Command.Purge(
                    choices.keyspace(), choices.oneOf(1, Integer.MAX_VALUE), choices.oneIn(2)),
            () -> new Command.Advance(time()),
            () ->
                new Command.SetRole(
                    shard.state.appliedIndex() / 2, choices.oneOf(ShardRole.values())));
    this.commands =
        choices.weighted(
            choices.isLarge ? writes : Stream.concat(writes.stream(), others.stream()).toList());
  }

  Command next() {
    return commands.get();
  }

  /** Returns a hybrid time near that of the shard. */
  long time() {
    return Math.max(
        1,
        shard.state.appliedTimestamp() + HybridLogicalClock.at(choices.oneOf(-300, 0, 1, 40, 400)));
  }

  private Operation put() {
    return new PutOperation(
        choices.keyspace(),
        choices.key(),
        choices.value(),
        condition(),
        choices.orEdge(lifespan()));
  }

  private long lifespan() {
    return choices.oneOf(ValueHeader.NEVER, Lifespan.KEPT, -1L, -500L, -100_000L, 1L);
  }

  private Operation lease() {
    return new LeaseOperation(
        choices.keyspace(),
        choices.key(),
        new Edit.Lease(
            choices.oneOf(Edit.Lease.Action.values()),
            choices.oneOf(1L, Long.MAX_VALUE),
            choices.oneOf(0L, 500L, 1L << 40)));
  }

  private Command batch() {
    Expiry expiry = Lifespan.toExpiry(lifespan());
    int deleteOneIn = choices.oneOf(2, 1_000);
    List<Batch.Write> writes = new ArrayList<>();
    for (Bytes key : choices.keys()) {
      writes.add(
          choices.oneIn(deleteOneIn)
              ? new Batch.Delete(key)
              : new Batch.Put(key, utf8("1"), expiry));
    }
    return new BatchOperation(choices.keyspace(), writes);
  }

  private Command writeAll() {
    int keyspace = choices.keyspace();
    List<Operation.@Nullable OnKey> writes = new ArrayList<>();
    for (Bytes key : new LinkedHashSet<>(choices.upTo(4, choices::key))) {
      writes.add(
          switch (choices.below(4)) {
            case 0 -> null;
            case 1 -> new DeleteOperation(keyspace, key, Condition.ALWAYS);
            default ->
                new PutOperation(
                    keyspace, key, utf8("1"), Condition.ALWAYS, choices.orEdge(lifespan()));
          });
    }
    return new WriteAllOperation(writes);
  }

  private Command prepare() {
    PrepareMode mode = choices.oneOf(PrepareMode.values());
    return mode == PrepareMode.AS_OF
        ? new Command.Prepare(preparedId(), 2, checks(), steps(), mode, time())
        : new Command.Prepare(id(), 2, checks(), steps(), mode, 0);
  }

  private Command decide() {
    List<Operation> own = steps();
    List<Result> results = new ArrayList<>(Collections.nCopies(own.size(), new Result.Done()));
    results.addAll(
        choices.upTo(
            2,
            () -> new Result.Found(new Entry(choices.key(), choices.value(), new Version(1, 0)))));
    return new Command.Decide(
        id(),
        List.of(2L),
        choices.oneOf(Result.Transacted.ALL_HOLD, 0),
        checks(),
        own,
        results,
        IntStream.range(0, own.size()).boxed().toList(),
        choices.oneOf(0L, time()));
  }

  private List<Operation> steps() {
    return choices.upTo(3, steps);
  }

  private List<Precondition> checks() {
    return choices.upTo(choices.below(3), this::check);
  }

  private Precondition check() {
    if (choices.oneIn(8)) {
      return new Precondition.Before(HybridLogicalClock.millis(time()));
    } else if (choices.oneIn(5)) {
      return new Precondition.OfCounter(
          choices.keyspace(),
          choices.key(),
          choices.orEdge(0),
          choices.orEdge(2),
          choices.oneIn(4));
    }
    return choices.oneIn(2)
        ? new Precondition.OfEntry(choices.keyspace(), choices.key(), condition(), choices.oneIn(4))
        : new Precondition.OfRange(
            choices.keyspace(),
            choices.range(),
            choices.oneOf(Precondition.OfRange.MEASURED, 0L),
            0,
            choices.oneIn(2));
  }

  private Condition condition() {
    return choices.oneIn(4)
        ? choices.oneOf(Condition.ABSENT, new Condition.VersionIs(victim().version()))
        : Condition.ALWAYS;
  }

  private Evictor.Victim victim() {
    Bytes key = choices.key();
    Entry entry = shard.state.get(1, key);
    return new Evictor.Victim(key, entry == null ? new Version(0, 0) : entry.version());
  }

  private Bytes indexRecord() {
    List<Bytes> records = new ArrayList<>(List.of(choices.key()));
    for (Object name : shard.storage.rows().keySet()) {
      if (name instanceof Storage.Row row
          && row.table().equals(StoreLayout.table(ExpiryIndex.KEYSPACE))) {
        records.add(row.key());
      }
    }
    return choices.from(records, Bytes.EMPTY);
  }

  /** Returns one of a few ids that expire within two seconds. */
  private TransactionId id() {
    return new TransactionId(time() | (HybridLogicalClock.at(2_048) - 1), choices.below(3));
  }

  private TransactionId preparedId() {
    return choices.from(shard.state.preparedBefore(Long.MAX_VALUE).keySet(), id());
  }
}
