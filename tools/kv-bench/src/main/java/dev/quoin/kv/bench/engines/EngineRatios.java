package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Computes the ratios of the engine benchmark for one value size and durability. */
record EngineRatios(
    Rounds rounds, List<ContenderKind> kinds, int size, Durability durability, boolean direct) {

  /** Returns the ratios for which both results were measured. */
  List<Ratio> compute() {
    List<Ratio> ratios = new ArrayList<>();
    List<String> engines =
        kinds.stream().filter(kind -> kind.role() == Role.ENGINE).map(ContenderKind::name).toList();
    for (Row row : List.of(Row.GET, Row.PUT, Row.SCAN, Row.SCAN_SETTLED)) {
      kinds.stream()
          .filter(kind -> kind.ordered() && kind.role() != Role.ENGINE)
          .map(ContenderKind::name)
          .filter(peer -> median(peer, row).get(Metric.RATE) > 0)
          .max(Comparator.comparingDouble(peer -> median(peer, row).get(Metric.RATE)))
          .ifPresent(peer -> ratios.add(againstPeer(row, peer)));
    }
    for (Row row : Row.values()) {
      ratios.add(againstRaw(row, "rocks", "rocksdb-raw"));
      ratios.add(againstRaw(row, "lmdb", "lmdb-raw"));
      engines.stream().skip(1).forEach(other -> ratios.add(rates(row, engines.get(0), other, "")));
    }
    for (String engine : engines) {
      ratios.add(
          Ratio.of(
                  name(Row.DURABLE_64, engine + " durable puts: 64 writers / 1 writer"),
                  Metric.RATE,
                  median(engine, Row.DURABLE_64),
                  median(engine, Row.DURABLE_1))
              .atLeast(15, bar(engine + " durable puts, 64 writers >= 15x of one")));
      ratios.add(
          Ratio.of(
                  name(Row.GET_AT_REST, engine + " read p99: during compaction / idle"),
                  Metric.P99,
                  median(engine, Row.GET_WHILE_COMPACTING),
                  median(engine, Row.GET_AT_REST))
              .atMost(2, bar(engine + " reads while compaction runs, p99 <= 2x of at rest")));
    }
    ratios.removeIf(ratio -> Double.isNaN(ratio.value()));
    return ratios;
  }

  private Ratio againstPeer(Row row, String peer) {
    double threshold =
        switch (row) {
          case SCAN -> 0.4;
          case SCAN_SETTLED -> 0.8;
          default -> 1.2;
        };
    String what =
        "mmap %s >= %sx of the best ordered, persistent peer".formatted(row.text(), threshold);
    return judged(rates(row, "mmap", peer, " (fastest ordered peer)"), threshold, what);
  }

  private Ratio againstRaw(Row row, String engine, String raw) {
    String what = engine + " " + row.text() + " >= 0.85x of its raw API";
    return judged(rates(row, engine, raw, ""), 0.85, what);
  }

  /** Adds a bar only in a direct run, because behind Kv an engine does more than other stores. */
  private Ratio judged(Ratio ratio, double threshold, String what) {
    return direct ? ratio.atLeast(threshold, bar(what)) : ratio;
  }

  private Ratio rates(Row row, String engine, String other, String note) {
    String name = name(row, row.text() + ": " + engine + " / " + other + note);
    return Ratio.of(name, Metric.RATE, median(engine, row), median(other, row));
  }

  private String name(Row row, String comparison) {
    return size + " B " + row.durability(durability) + ", " + comparison;
  }

  private String bar(String what) {
    return size + " B " + durability + ": " + what;
  }

  private Result median(String contender, Row row) {
    return rounds.median(row.labels(contender, size, durability));
  }
}
