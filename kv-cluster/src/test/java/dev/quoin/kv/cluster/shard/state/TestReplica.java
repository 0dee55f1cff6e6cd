package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A state machine on an engine with the lowest limits allowed. Its log entries pass the codec. */
final class TestReplica implements AutoCloseable {
  final StorageEngine engine;
  KeyspaceStateMachine machine;
  private long index;

  TestReplica(Path directory) {
    this(Stores.engine(directory));
  }

  TestReplica(StorageEngine engine) {
    this.engine = engine;
    reopen();
  }

  void reopen() {
    machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
    index = machine.appliedIndex();
  }

  /** Executes a log entry, one second after the previous one, and leaves its changes unwritten. */
  List<Result> execute(List<Submission> submissions) {
    index++;
    Bytes payload = EntryCodec.encode(HybridLogicalClock.at(1_000 * index), submissions, 0, true);
    return machine.execute(List.of(EntryCodec.decode(index, payload))).get(0);
  }

  List<Result> execute(Command... commands) {
    return execute(Stream.of(commands).map(Submission::of).toList());
  }

  List<Result> apply(List<Submission> submissions) {
    List<Result> results = execute(submissions);
    machine.write();
    return results;
  }

  List<Result> apply(Command... commands) {
    return apply(Stream.of(commands).map(Submission::of).toList());
  }

  @Override
  public void close() {
    engine.close();
  }
}
