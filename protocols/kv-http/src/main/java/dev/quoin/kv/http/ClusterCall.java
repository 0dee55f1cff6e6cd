package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.listener.json.StatusJson;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Overview.Traffic;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;

/** The cluster overview endpoint: nodes, replication groups, traffic and the slowest calls. */
final class ClusterCall {
  private static final double NANOS_PER_SECOND = 1e9;

  private ClusterCall() {}

  static NextAction get(HttpCall call) {
    return NextAction.send(
        new Request.GetOverview(),
        Response.Told.class,
        response ->
            HttpReply.json(
                HttpResponseStatus.OK, HttpReply.JSON, json -> write(json, response.overview())));
  }

  private static void write(JsonGenerator json, Overview overview) {
    ShardMap map = overview.status().map();
    json.writeStringProperty("cluster", map.clusterId());
    json.writeNumberProperty("epoch", map.epoch());
    json.writeStringProperty("answeredBy", overview.node());
    json.writeArrayPropertyStart("nodes");
    for (Overview.Node node : overview.nodes()) {
      write(json, node, Objects.requireNonNull(map.nodes().get(node.name())));
    }
    json.writeEndArray();
    StatusJson.write(
        json,
        overview.status(),
        name ->
            overview.nodes().stream()
                .filter(node -> node.name().equals(name))
                .findAny()
                .map(Overview.Node::facts)
                .orElse(Map.of()));
    json.writeArrayPropertyStart("traffic");
    for (Traffic traffic : overview.traffic()) {
      write(json, traffic);
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("slowest");
    for (SlowCall slow : overview.slowest()) {
      write(json, slow);
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Overview.Node node, ShardMap.Node mapped) {
    json.writeStartObject();
    json.writeStringProperty("node", node.name());
    json.writeStringProperty("state", node.state().name().toLowerCase(Locale.ROOT));
    json.writeBooleanProperty("answers", node.failure().isEmpty());
    if (!node.failure().isEmpty()) {
      json.writeStringProperty("failure", node.failure());
    }
    json.writeObjectPropertyStart("endpoints");
    for (var endpoint : mapped.endpoints().entrySet()) {
      json.writeStringProperty(endpoint.getKey(), endpoint.getValue().toString());
    }
    json.writeEndObject();
    json.writeObjectPropertyStart("facts");
    for (Map.Entry<String, String> fact : node.facts().entrySet()) {
      json.writeStringProperty(fact.getKey(), fact.getValue());
    }
    json.writeEndObject();
    Traffic traffic = node.traffic();
    if (traffic != null) {
      json.writeName("traffic");
      write(json, traffic);
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Traffic traffic) {
    json.writeStartObject();
    json.writeStringProperty("time", Instant.ofEpochMilli(traffic.atMillis()).toString());
    json.writeNumberProperty("readsPerSecond", rounded(traffic.reads()));
    json.writeNumberProperty("writesPerSecond", rounded(traffic.writes()));
    json.writeNumberProperty("failuresPerSecond", rounded(traffic.failures()));
    json.writeNumberProperty("medianSeconds", traffic.medianNanos() / NANOS_PER_SECOND);
    json.writeNumberProperty("p99Seconds", traffic.p99Nanos() / NANOS_PER_SECOND);
    json.writeEndObject();
  }

  /** Rounds a rate to one decimal place. */
  private static double rounded(double rate) {
    return Math.round(rate * 10) / 10.0;
  }

  private static void write(JsonGenerator json, SlowCall slow) {
    json.writeStartObject();
    json.writeStringProperty("time", Instant.ofEpochMilli(slow.atMillis()).toString());
    json.writeNumberProperty("seconds", slow.nanos() / NANOS_PER_SECOND);
    json.writeStringProperty("node", slow.node());
    json.writeStringProperty("wire", slow.wire());
    json.writeStringProperty("verb", slow.verb());
    json.writeStringProperty("keyspace", slow.keyspace());
    Bytes key = slow.key();
    if (key != null) {
      json.writeName("key");
      JsonText.write(json, key);
    }
    json.writeStringProperty("outcome", slow.outcome());
    json.writeEndObject();
  }
}
