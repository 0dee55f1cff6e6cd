package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** The results of the four steps of an {@link OverloadRun}. */
record Overload(Result capacity, Result unloaded, Result overloaded, Result afterwards) {
  /** The columns of the table. */
  static final List<Metric> METRICS =
      List.of(
          Metric.SCHEDULED,
          Metric.OFFERED,
          Metric.ACCEPTED,
          Metric.P50,
          Metric.P99,
          Metric.MAX,
          Metric.REFUSED,
          Metric.REFUSED_P50,
          Metric.REFUSED_P99,
          Metric.LATE_P99,
          Metric.FAILED,
          Metric.DROPPED,
          Metric.MISSED,
          Metric.SERVER_CORES,
          Metric.CLIENT_CORES,
          Metric.HEAP,
          Metric.ANONYMOUS);

  private static final int STEPS = 4;

  /** Groups consecutive results into runs. */
  static List<Overload> of(List<Result> steps) {
    return IntStream.iterate(0, i -> i < steps.size(), i -> i + STEPS)
        .mapToObj(
            i -> new Overload(steps.get(i), steps.get(i + 1), steps.get(i + 2), steps.get(i + 3)))
        .toList();
  }

  /** Returns a label with the operation, protocol, engine and execution model. */
  String name() {
    return Stream.of(Label.OPERATION, Label.PROTOCOL, Label.ENGINE, Label.MODEL)
        .map(capacity::get)
        .collect(Collectors.joining(", "));
  }

  /** Returns the rate sent during the overload, relative to the server's capacity. */
  double offeredRatio() {
    return overloaded.get(Metric.OFFERED) / capacity.get(Metric.RATE);
  }

  /** Returns the steps for a table, in which the closed loop shows its connections and pipeline. */
  Stream<Result> rows() {
    String closed = "closed " + capacity.get(Label.CONNECTIONS) + "x" + pipeline();
    return Stream.of(capacity.with(Map.of(Label.LOAD, closed)), unloaded, overloaded, afterwards);
  }

  private long pipeline() {
    return Math.round(capacity.get(Metric.BEST_PIPELINE));
  }

  /** Writes the runs of these steps as an array field. */
  static void write(JsonGenerator json, String name, List<Result> steps) {
    json.writeArrayPropertyStart(name);
    for (Overload run : of(steps)) {
      Result closed = run.capacity;
      json.writeStartObject();
      ResultJson.fields(json, new Result(closed.labels(), closed.round(), Map.of(), null));
      json.writeNumberProperty("pipeline", run.pipeline());
      ResultJson.number(json, "closedOpsPerSecond", closed.get(Metric.RATE));
      ResultJson.number(json, "closedP99Micros", closed.get(Metric.P99));
      json.writeNumberProperty("closedErrors", (long) closed.get(Metric.ERRORS));
      ResultJson.number(json, "offeredTimes", run.offeredRatio());
      ResultJson.number(
          json, "p99Times", run.overloaded.get(Metric.P99) / run.unloaded.get(Metric.P99));
      step(json, "unloaded", run.unloaded);
      step(json, "overloaded", run.overloaded);
      step(json, "afterwards", run.afterwards);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void step(JsonGenerator json, String name, Result step) {
    json.writeObjectPropertyStart(name);
    ResultJson.fields(json, step);
    json.writeEndObject();
  }
}
