package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import java.util.List;

/** Observes the commands that one replica executes, so that a simulation can measure its reach. */
public interface ExecutionListener {
  ExecutionListener NONE = (entries, results) -> {};

  /**
   * Called on the applying thread. Must not block or throw.
   *
   * @param results for each entry the results of its commands, or none if the entry was skipped
   */
  void executed(List<LogEntry> entries, List<List<Result>> results);
}
