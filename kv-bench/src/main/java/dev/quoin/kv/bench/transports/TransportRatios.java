package dev.quoin.kv.bench.transports;

import static dev.quoin.kv.bench.transports.ProtocolTarget.NONE;

import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares the protocols with each other, with Redis and with the echo baselines. */
final class TransportRatios {
  private final TransportPlan plan;
  private final Map<Cell.Key, Cell> cells;
  private final List<Ratio> ratios = new ArrayList<>();

  private TransportRatios(TransportPlan plan, Map<Cell.Key, Cell> cells) {
    this.plan = plan;
    this.cells = cells;
  }

  /** Returns the ratios for which both sides were run. */
  static List<Ratio> of(
      TransportPlan plan, Map<Cell.Key, Cell> medians, Collection<OverloadRun.Result> overloads) {
    TransportRatios result = new TransportRatios(plan, medians);
    for (String engine : plan.engines()) {
      for (String model : plan.models()) {
        for (int pipeline : plan.pipelines()) {
          for (Operation operation : plan.operations()) {
            result.addLoad(engine, model, operation, pipeline);
          }
        }
        result.addRoundTrip(engine, model);
      }
    }
    overloads.forEach(result::addOverload);
    return result.ratios;
  }

  private void addLoad(String engine, String model, Operation operation, int pipeline) {
    int connections = plan.referenceConnections();
    String load =
        "%s, %s, %s, %s connections, pipeline %s: "
            .formatted(engine, model, operation.text(), connections, pipeline);
    String bar =
        "%s, %s: %s %s connections, pipeline %s: "
            .formatted(engine, model, operation.text(), connections, pipeline);
    LoadMetrics resp =
        cell(TransportComparison.RESP, engine, model, operation, connections, pipeline);
    LoadMetrics redis =
        cell(TransportComparison.REDIS, NONE, NONE, operation, connections, pipeline);
    if (resp != null && redis != null) {
      Ratio rates = Ratio.ofRates(load + "resp / redis", resp.rate(), redis.rate());
      ratios.add(
          switch (pipeline) {
            case 1 -> rates.atLeast(0.75, bar + "resp against redis >= 0.75x");
            case 16 -> rates.atLeast(0.6, bar + "resp against redis >= 0.6x");
            default -> rates;
          });
    }
    LoadMetrics binary =
        cell(TransportComparison.NATIVE, engine, model, operation, connections, pipeline);
    if (binary != null && resp != null && pipeline > 1) {
      ratios.add(Ratio.ofRates(load + "native / resp", binary.rate(), resp.rate()));
      Ratio cpu =
          Ratio.ofMicros(
              load + "native / resp, server CPU time per op",
              binary.serverMicros(),
              resp.serverMicros());
      Ratio inverse =
          new Ratio("", 1 / cpu.value(), "")
              .atLeast(1.2, bar + "native against resp >= 1.2x per CPU second of the server");
      ratios.add(new Ratio(cpu.name(), cpu.value(), cpu.detail(), inverse.bar()));
    }
    LoadMetrics grpc = cell(GrpcTransport.NAME, engine, model, operation, connections, pipeline);
    LoadMetrics echo = cell("grpc-echo", NONE, NONE, Operation.ECHO, connections, pipeline);
    if (grpc != null && echo != null) {
      ratios.add(
          Ratio.ofRates(load + "grpc / grpc-echo", grpc.rate(), echo.rate())
              .atLeast(0.85, bar + "gRPC against a bare echo >= 0.85x"));
    }
  }

  private void addRoundTrip(String engine, String model) {
    LoadMetrics get = cell(TransportComparison.NATIVE, engine, model, Operation.GET, 1, 1);
    LoadMetrics echo = cell("netty-echo", NONE, NONE, Operation.ECHO, 1, 1);
    if (get != null && echo != null) {
      String name = engine + ", " + model + ", p50 of a single get: native / netty-echo";
      String bar =
          engine + ", " + model + ": native GET round trip, p50 <= 1.5x of a bare Netty echo";
      ratios.add(Ratio.ofMicros(name, get.p50(), echo.p50()).atMost(1.5, bar));
    }
  }

  private void addOverload(OverloadRun.Result result) {
    addOverload(result, "accepted", result.overloaded().p99());
    addOverload(result, "refused", result.overloaded().refusedP99());
  }

  private void addOverload(OverloadRun.Result result, String kind, double p99) {
    String name =
        "%s, %s offered: p99 of %s requests / light load"
            .formatted(result.name(), Numbers.ratio(result.offeredRatio()), kind);
    Ratio ratio = Ratio.ofMicros(name, p99, result.unloaded().p99());
    ProtocolTarget target = result.target();
    String bar =
        "%s, %s: %s, %s at %s: p99 of what is %s <= 5x of the unloaded p99"
            .formatted(
                target.engine(),
                target.model(),
                result.operation().text(),
                target.name(),
                Numbers.ratio(plan.overload()),
                kind);
    String passed = result.offeredRatio() >= 0.95 * plan.overload() ? "PASS" : "SHORT";
    ratios.add(ratio.withBar(bar, ratio.value() <= 5 ? passed : "MISS"));
  }

  private @Nullable LoadMetrics cell(
      String protocol,
      String engine,
      String model,
      Operation operation,
      int connections,
      int pipeline) {
    Cell cell = cells.get(new Cell.Key(protocol, engine, model, operation, connections, pipeline));
    return cell == null ? null : cell.metrics();
  }
}
