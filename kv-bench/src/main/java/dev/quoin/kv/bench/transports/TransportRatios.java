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
    LoadMetrics resp =
        cell(TransportComparison.RESP, engine, model, operation, connections, pipeline);
    LoadMetrics redis =
        cell(TransportComparison.REDIS, NONE, NONE, operation, connections, pipeline);
    if (resp != null && redis != null) {
      ratios.add(Ratio.ofRates(load + "resp / redis", resp.rate(), redis.rate()));
    }
    LoadMetrics binary =
        cell(TransportComparison.NATIVE, engine, model, operation, connections, pipeline);
    if (binary != null && resp != null && pipeline > 1) {
      ratios.add(Ratio.ofRates(load + "native / resp", binary.rate(), resp.rate()));
      ratios.add(
          Ratio.ofMicros(
              load + "native / resp, server CPU time per op",
              binary.serverMicros(),
              resp.serverMicros()));
    }
    LoadMetrics grpc = cell(GrpcTransport.NAME, engine, model, operation, connections, pipeline);
    LoadMetrics echo = cell("grpc-echo", NONE, NONE, Operation.ECHO, connections, pipeline);
    if (grpc != null && echo != null) {
      ratios.add(Ratio.ofRates(load + "grpc / grpc-echo", grpc.rate(), echo.rate()));
    }
  }

  private void addRoundTrip(String engine, String model) {
    LoadMetrics get = cell(TransportComparison.NATIVE, engine, model, Operation.GET, 1, 1);
    LoadMetrics echo = cell("netty-echo", NONE, NONE, Operation.ECHO, 1, 1);
    if (get != null && echo != null) {
      String name = engine + ", " + model + ", p50 of a single get: native / netty-echo";
      ratios.add(Ratio.ofMicros(name, get.p50(), echo.p50()));
    }
  }

  private void addOverload(OverloadRun.Result result) {
    String load = result.name() + ", " + Numbers.ratio(result.offeredRatio()) + " offered: p99 of ";
    OpenStep overloaded = result.overloaded();
    double light = result.unloaded().p99();
    ratios.add(Ratio.ofMicros(load + "accepted requests / light load", overloaded.p99(), light));
    ratios.add(
        Ratio.ofMicros(load + "refused requests / light load", overloaded.refusedP99(), light));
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
