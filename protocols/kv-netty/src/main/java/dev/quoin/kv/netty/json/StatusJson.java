package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ClusterStatus.Group;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Writes cluster status in the JSON format shared by {@code kv status} and the HTTP API. */
public final class StatusJson {
  private StatusJson() {}

  /**
   * Writes the {@code groups} and {@code alarms} fields into the current object.
   *
   * @param facts returns what a node reports of itself
   */
  public static void write(
      JsonGenerator json, ClusterStatus status, Function<String, Map<String, String>> facts)
      throws IOException {
    json.writeArrayFieldStart("groups");
    for (Group group : status.groups().values()) {
      write(json, group, status.isServing(group), facts);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("alarms");
    for (String alarm : status.alarms()) {
      json.writeString(alarm);
    }
    json.writeEndArray();
  }

  private static void write(
      JsonGenerator json,
      Group group,
      boolean isServing,
      Function<String, Map<String, String>> facts)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("group", group.number());
    json.writeStringField("pool", group.pool());
    if (!isServing) {
      json.writeBooleanField("serving", false);
    }
    json.writeStringField("leader", group.leader());
    json.writeArrayFieldStart("members");
    for (String member : group.members()) {
      json.writeString(member);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("replicas");
    for (Map.Entry<String, ReplicaStatus> each : group.replicas().entrySet()) {
      ReplicaStatus replica = each.getValue();
      json.writeStartObject();
      json.writeStringField("node", each.getKey());
      json.writeStringField("role", replica.role().name().toLowerCase(Locale.ROOT));
      json.writeNumberField("term", replica.term());
      json.writeNumberField("lastIndex", replica.lastIndex());
      json.writeNumberField("commitIndex", replica.commitIndex());
      json.writeNumberField("appliedIndex", replica.appliedIndex());
      json.writeNumberField("lag", group.lag(replica));
      json.writeNumberField("snapshotIndex", replica.snapshotIndex());
      json.writeNumberField("dataBytes", replica.dataBytes());
      // A node sets the flag for an unhealthy replica too, because clients must avoid both.
      ReplicaHealth health = ReplicaHealth.read(group.number(), facts.apply(each.getKey()));
      json.writeBooleanField("catchingUp", replica.catchingUp() && !health.isSick());
      if (health.isSick()) {
        json.writeStringField("unhealthy", health.text());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
