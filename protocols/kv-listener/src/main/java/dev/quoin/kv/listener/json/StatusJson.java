package dev.quoin.kv.listener.json;

import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ClusterStatus.Group;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/** Writes cluster status in the JSON format shared by {@code kv status} and the HTTP API. */
public final class StatusJson {
  private StatusJson() {}

  /**
   * Writes the {@code groups} and {@code alarms} fields into the current object.
   *
   * @param facts returns what a node reports of itself
   */
  public static void write(
      JsonGenerator json, ClusterStatus status, Function<String, Map<String, String>> facts) {
    json.writeArrayPropertyStart("groups");
    for (Group group : status.groups().values()) {
      write(json, group, status.isServing(group), facts);
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("alarms");
    for (String alarm : status.alarms()) {
      json.writeString(alarm);
    }
    json.writeEndArray();
  }

  private static void write(
      JsonGenerator json,
      Group group,
      boolean isServing,
      Function<String, Map<String, String>> facts) {
    json.writeStartObject();
    json.writeNumberProperty("group", group.number());
    json.writeStringProperty("pool", group.pool());
    if (!isServing) {
      json.writeBooleanProperty("serving", false);
    }
    json.writeStringProperty("leader", group.leader());
    json.writeArrayPropertyStart("members");
    for (String member : group.members()) {
      json.writeString(member);
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("replicas");
    for (Map.Entry<String, ReplicaStatus> each : group.replicas().entrySet()) {
      ReplicaStatus replica = each.getValue();
      json.writeStartObject();
      json.writeStringProperty("node", each.getKey());
      json.writeStringProperty("role", replica.role().name().toLowerCase(Locale.ROOT));
      json.writeNumberProperty("term", replica.term());
      json.writeNumberProperty("lastIndex", replica.lastIndex());
      json.writeNumberProperty("commitIndex", replica.commitIndex());
      json.writeNumberProperty("appliedIndex", replica.appliedIndex());
      json.writeNumberProperty("lag", group.lag(replica));
      json.writeNumberProperty("snapshotIndex", replica.snapshotIndex());
      json.writeNumberProperty("dataBytes", replica.dataBytes());
      // A node sets the flag for an unhealthy replica too, because clients must avoid both.
      ReplicaHealth health = ReplicaHealth.read(group.number(), facts.apply(each.getKey()));
      json.writeBooleanProperty("catchingUp", replica.catchingUp() && !health.isSick());
      if (health.isSick()) {
        json.writeStringProperty("unhealthy", health.text());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
