package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.bench.workload.Metric;
import dev.quoin.kv.bench.workload.Rows;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Computes the ratios of the engine benchmark for one value size and durability. */
public record EngineRatios(
    Medians medians, Collection<ContenderKind> kinds, int size, Durability durability) {

  /** Returns the ratios for which both results were measured. */
  public List<Ratio> compute() {
    List<Ratio> ratios = new ArrayList<>();
    for (String row : List.of(Rows.GET, Rows.PUT, Rows.SCAN, Rows.SCAN_SETTLED)) {
      kinds.stream()
          .filter(kind -> kind.ordered() && (kind.role() == Role.PEER || kind.role() == Role.RAW))
          .map(ContenderKind::name)
          .filter(peer -> !Double.isNaN(rate(peer, row)))
          .max(Comparator.comparingDouble(peer -> rate(peer, row)))
          .ifPresent(peer -> ratios.add(againstPeer(row, peer)));
    }
    Rows.STORES.forEach(row -> ratios.add(againstRaw(row, "rocks", "rocksdb-raw")));
    Rows.STORES.forEach(row -> ratios.add(againstRaw(row, "lmdb", "lmdb-raw")));
    for (ContenderKind kind : kinds) {
      if (kind.role() == Role.ENGINE) {
        String engine = kind.name();
        ratios.add(
            Ratio.ofRates(
                    name(engine + " durable puts: 64 writers / 1 writer"),
                    rate(engine, Rows.DURABLE_64),
                    rate(engine, Rows.DURABLE_1))
                .atLeast(15, bar(engine + " durable puts, 64 writers >= 15x of one")));
        ratios.add(
            Ratio.ofMicros(
                    name(engine + " read p99: during compaction / idle"),
                    get(engine, Rows.GET_COMPACTING, Metric.P99),
                    get(engine, Rows.GET_REST, Metric.P99))
                .atMost(2, bar(engine + " reads while compaction runs, p99 <= 2x of at rest")));
      }
    }
    ratios.removeIf(ratio -> Double.isNaN(ratio.value()));
    return ratios;
  }

  private Ratio againstPeer(String row, String peer) {
    double threshold =
        switch (row) {
          case Rows.SCAN -> 0.4;
          case Rows.SCAN_SETTLED -> 0.8;
          default -> 1.2;
        };
    String what = "mmap %s >= %sx of the best ordered, persistent peer".formatted(row, threshold);
    return rates(row, "mmap", peer, " (fastest ordered peer)").atLeast(threshold, bar(what));
  }

  private Ratio againstRaw(String row, String engine, String raw) {
    return rates(row, engine, raw, "")
        .atLeast(0.85, bar(engine + " " + row + " >= 0.85x of its raw API"));
  }

  private Ratio rates(String row, String engine, String other, String note) {
    return Ratio.ofRates(
        name(row + ": " + engine + " / " + other + note), rate(engine, row), rate(other, row));
  }

  private String name(String comparison) {
    return size + " B " + durability + ", " + comparison;
  }

  private String bar(String what) {
    return size + " B " + durability + ": " + what;
  }

  private double rate(String contender, String row) {
    return get(contender, row, Metric.RATE);
  }

  private double get(String contender, String row, Metric metric) {
    return medians.get(
        contender, row, size, row.startsWith("durable") ? Durability.SYNC : durability, metric);
  }
}
