package dev.quoin.kv.bench.transports;

import static dev.quoin.kv.bench.transports.ProtocolTarget.NONE;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the protocols with each other and with Redis. */
final class TransportRatios {
  private final TransportsCommand options;
  private final Rounds rounds;
  private final List<Ratio> ratios = new ArrayList<>();

  private TransportRatios(TransportsCommand options, Rounds rounds) {
    this.options = options;
    this.rounds = rounds;
  }

  /** Returns the ratios for which both sides were run. */
  static List<Ratio> of(TransportsCommand options, Rounds rounds) {
    TransportRatios result = new TransportRatios(options, rounds);
    for (String engine : options.engines) {
      for (String model : options.models) {
        for (int pipeline : options.pipelines) {
          for (Operation operation : options.operations) {
            result.addLoad(engine, model, operation, pipeline);
          }
        }
      }
    }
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
      ratios.add(Ratio.of(load + "resp / redis", Metric.RATE, rounds, resp, redis));
    }
    Result binary =
        cell(TransportComparison.NATIVE, engine, model, operation, connections, pipeline);
    if (binary.ran() && resp.ran() && pipeline > 1) {
      ratios.add(Ratio.of(load + "native / resp", Metric.RATE, rounds, binary, resp));
      ratios.add(
          Ratio.of(
              load + "native / resp, server CPU time per op",
              Metric.SERVER_CPU,
              rounds,
              binary,
              resp));
    }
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
