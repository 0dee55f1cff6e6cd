package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ClusterStatus.Group;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;

/** Writes cluster status in the JSON format shared by {@code kv status} and the HTTP API. */
public final class StatusJson {
  private StatusJson() {}

  /** Writes the {@code groups} and {@code alarms} fields into the current object. */
  public static void write(JsonGenerator json, ClusterStatus status) throws IOException {
    json.writeArrayFieldStart("groups");
    for (Group group : status.groups().values()) {
      write(json, group, status.isServing(group));
    }
    json.writeEndArray();
    json.writeArrayFieldStart("alarms");
    for (String alarm : status.alarms()) {
      json.writeString(alarm);
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Group group, boolean isServing) throws IOException {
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
      json.writeBooleanField("catchingUp", replica.catchingUp());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
