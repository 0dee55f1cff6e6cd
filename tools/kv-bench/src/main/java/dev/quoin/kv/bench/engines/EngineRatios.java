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
import java.util.stream.Stream;

/** Computes the ratios of the engine benchmark for one value size and durability. */
record EngineRatios(Rounds rounds, List<ContenderKind> kinds, int size, Durability durability) {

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
          .ifPresent(peer -> ratios.add(rates(row, "mmap", peer, " (fastest ordered peer)")));
    }
    // A mix can have several numbers of threads, and its own table has the ratios.
    for (Row row : Stream.of(Row.values()).filter(row -> !row.isMix()).toList()) {
      ratios.add(rates(row, "rocks", "rocksdb-raw", ""));
      ratios.add(rates(row, "lmdb", "lmdb-raw", ""));
      engines.stream().skip(1).forEach(other -> ratios.add(rates(row, engines.get(0), other, "")));
    }
    for (String engine : engines) {
      ratios.add(
          Ratio.of(
              name(Row.DURABLE_64, engine + " durable puts: 64 writers / 1 writer"),
              Metric.RATE,
              rounds,
              median(engine, Row.DURABLE_64),
              median(engine, Row.DURABLE_1)));
      ratios.add(
          Ratio.of(
              name(Row.GET_AT_REST, engine + " read p99: during compaction / idle"),
              Metric.P99,
              rounds,
              median(engine, Row.GET_WHILE_COMPACTING),
              median(engine, Row.GET_AT_REST)));
    }
    ratios.removeIf(ratio -> Double.isNaN(ratio.value()));
    return ratios;
  }

  private Ratio rates(Row row, String engine, String other, String note) {
    String name = name(row, row.text() + ": " + engine + " / " + other + note);
    return Ratio.of(name, Metric.RATE, rounds, median(engine, row), median(other, row));
  }

  private String name(Row row, String comparison) {
    return size + " B " + row.durability(durability) + ", " + comparison;
  }

  private Result median(String contender, Row row) {
    return rounds.median(row.labels(contender, size, durability));
  }
}
