package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import java.util.List;

/** The result of one closed-loop run with one combination of parameters. */
record Cell(Key key, LoadMetrics metrics) {
  /**
   * The parameters of a run.
   *
   * @param protocol the protocol, or the name of an echo baseline or of Redis
   * @param engine the storage engine, or "—" if not applicable
   * @param model the execution model, or "—" if not applicable
   */
  record Key(
      String protocol,
      String engine,
      String model,
      Operation operation,
      int connections,
      int pipeline) {}

  /** Returns the medians of the rounds, which must all have the same key. */
  static Cell median(List<Cell> rounds) {
    return new Cell(
        rounds.get(0).key, LoadMetrics.median(rounds.stream().map(Cell::metrics).toList()));
  }
}
