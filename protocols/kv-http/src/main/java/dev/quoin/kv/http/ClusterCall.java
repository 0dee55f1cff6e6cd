package dev.quoin.kv.http;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.netty.json.StatusJson;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Overview.Traffic;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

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

  private static void write(JsonGenerator json, Overview overview) throws IOException {
    ShardMap map = overview.status().map();
    json.writeStringField("cluster", map.clusterId());
    json.writeNumberField("epoch", map.epoch());
    json.writeStringField("answeredBy", overview.node());
    json.writeArrayFieldStart("nodes");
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
    json.writeArrayFieldStart("traffic");
    for (Traffic traffic : overview.traffic()) {
      write(json, traffic);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("slowest");
    for (SlowCall slow : overview.slowest()) {
      write(json, slow);
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Overview.Node node, ShardMap.Node mapped)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("node", node.name());
    json.writeStringField("state", node.state().name().toLowerCase(Locale.ROOT));
    json.writeBooleanField("answers", node.failure().isEmpty());
    if (!node.failure().isEmpty()) {
      json.writeStringField("failure", node.failure());
    }
    json.writeObjectFieldStart("endpoints");
    for (var endpoint : mapped.endpoints().entrySet()) {
      json.writeStringField(endpoint.getKey(), endpoint.getValue().toString());
    }
    json.writeEndObject();
    json.writeObjectFieldStart("facts");
    for (Map.Entry<String, String> fact : node.facts().entrySet()) {
      json.writeStringField(fact.getKey(), fact.getValue());
    }
    json.writeEndObject();
    Traffic traffic = node.traffic();
    if (traffic != null) {
      json.writeFieldName("traffic");
      write(json, traffic);
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Traffic traffic) throws IOException {
    json.writeStartObject();
    json.writeStringField("time", Instant.ofEpochMilli(traffic.atMillis()).toString());
    json.writeNumberField("readsPerSecond", rounded(traffic.reads()));
    json.writeNumberField("writesPerSecond", rounded(traffic.writes()));
    json.writeNumberField("failuresPerSecond", rounded(traffic.failures()));
    json.writeNumberField("medianSeconds", traffic.medianNanos() / NANOS_PER_SECOND);
    json.writeNumberField("p99Seconds", traffic.p99Nanos() / NANOS_PER_SECOND);
    json.writeEndObject();
  }

  /** Rounds a rate to one decimal place. */
  private static double rounded(double rate) {
    return Math.round(rate * 10) / 10.0;
  }

  private static void write(JsonGenerator json, SlowCall slow) throws IOException {
    json.writeStartObject();
    json.writeStringField("time", Instant.ofEpochMilli(slow.atMillis()).toString());
    json.writeNumberField("seconds", slow.nanos() / NANOS_PER_SECOND);
    json.writeStringField("node", slow.node());
    json.writeStringField("wire", slow.wire());
    json.writeStringField("verb", slow.verb());
    json.writeStringField("keyspace", slow.keyspace());
    Bytes key = slow.key();
    if (key != null) {
      json.writeFieldName("key");
      JsonText.write(json, key);
    }
    json.writeStringField("outcome", slow.outcome());
    json.writeEndObject();
  }
}
