package dev.quoin.kv.bench.transports;

import static dev.quoin.kv.bench.transports.ProtocolTarget.NONE;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the protocols with each other, with Redis and with the echo baselines. */
final class TransportRatios {
  private final TransportsCommand options;
  private final Rounds rounds;
  private final List<Ratio> ratios = new ArrayList<>();

  private TransportRatios(TransportsCommand options, Rounds rounds) {
    this.options = options;
    this.rounds = rounds;
  }

  /** Returns the ratios for which both sides were run. */
  static List<Ratio> of(TransportsCommand options, Rounds rounds, List<Overload> overloads) {
    TransportRatios result = new TransportRatios(options, rounds);
    for (String engine : options.engines) {
      for (String model : options.models) {
        for (int pipeline : options.pipelines) {
          for (Operation operation : options.operations) {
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
    int connections = options.referenceConnections();
    String load =
        "%s, %s, %s, %s connections, pipeline %s: "
            .formatted(engine, model, operation.text(), connections, pipeline);
    Result resp = cell(TransportComparison.RESP, engine, model, operation, connections, pipeline);
    Result redis = cell(TransportComparison.REDIS, NONE, NONE, operation, connections, pipeline);
    if (resp.ran() && redis.ran()) {
      ratios.add(Ratio.of(load + "resp / redis", Metric.RATE, resp, redis));
    }
    Result binary =
        cell(TransportComparison.NATIVE, engine, model, operation, connections, pipeline);
    if (binary.ran() && resp.ran() && pipeline > 1) {
      ratios.add(Ratio.of(load + "native / resp", Metric.RATE, binary, resp));
      ratios.add(
          Ratio.of(
              load + "native / resp, server CPU time per op", Metric.SERVER_CPU, binary, resp));
    }
    Result grpc = cell(GrpcTransport.NAME, engine, model, operation, connections, pipeline);
    Result echo = cell("grpc-echo", NONE, NONE, Operation.ECHO, connections, pipeline);
    if (grpc.ran() && echo.ran()) {
      ratios.add(Ratio.of(load + "grpc / grpc-echo", Metric.RATE, grpc, echo));
    }
  }

  private void addRoundTrip(String engine, String model) {
    Result get = cell(TransportComparison.NATIVE, engine, model, Operation.GET, 1, 1);
    Result echo = cell("netty-echo", NONE, NONE, Operation.ECHO, 1, 1);
    if (get.ran() && echo.ran()) {
      String name = engine + ", " + model + ", p50 of a single get: native / netty-echo";
      ratios.add(Ratio.of(name, Metric.P50, get, echo));
    }
  }

  private void addOverload(Overload result) {
    addOverload(result, "accepted", result.overloaded().get(Metric.P99));
    addOverload(result, "refused", result.overloaded().get(Metric.REFUSED_P99));
  }

  private void addOverload(Overload result, String kind, double p99) {
    String name =
        "%s, %s offered: p99 of %s requests / light load"
            .formatted(result.name(), Numbers.ratio(result.offeredRatio()), kind);
    ratios.add(Ratio.ofMicros(name, p99, result.unloaded().get(Metric.P99)));
  }

  private Result cell(
      String protocol,
      String engine,
      String model,
      Operation operation,
      int connections,
      int pipeline) {
    return rounds.median(
        Map.of(
            Label.PROTOCOL,
            protocol,
            Label.ENGINE,
            engine,
            Label.MODEL,
            model,
            Label.OPERATION,
            operation.text(),
            Label.CONNECTIONS,
            connections,
            Label.PIPELINE,
            pipeline));
  }
}
