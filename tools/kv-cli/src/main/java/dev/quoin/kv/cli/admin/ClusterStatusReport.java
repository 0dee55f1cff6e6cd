package dev.quoin.kv.cli.admin;

import dev.quoin.kv.cli.command.JsonOutput;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.RowPrinter.Alarm;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.internal.status.ResourceUse;
import dev.quoin.kv.listener.json.StatusJson;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ClusterStatus.Group;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Prints the status of a cluster. The simple format has one row per node and per group, the table
 * format has one row per replica, and the JSON format is a single object with all details.
 */
record ClusterStatusReport(ClusterStatus status, NodeReports reports, Terminal terminal) {
  private static final double MEBIBYTE = 1 << 20;

  void print(OutputFormat format) throws IOException {
    switch (format) {
      case SIMPLE -> overview();
      case TABLE -> replicas();
      case JSON -> json();
    }
    if (format != OutputFormat.JSON) {
      notes();
    }
  }

  private void notes() {
    List<String> lines = new ArrayList<>();
    reports
        .states()
        .forEach((node, state) ->
            lines.add(
                "node "
                    + node
                    + " is "
                    + state
                    + (state.equals(NodeReports.JOINING)
                        ? "; admit it with: kv node add " + node
                        : "")));
    reports.moves().forEach((group, move) -> lines.add("group " + group + " is moving: " + move));
    reports.notes().forEach((subject, note) -> lines.add(subject + ": " + note));
    Map<String, List<String>> byZone = new TreeMap<>();
    reports
        .zones()
        .forEach((node, zone) -> byZone.computeIfAbsent(zone, name -> new ArrayList<>()).add(node));
    byZone.forEach((zone, nodes) -> lines.add("zone " + zone + ": " + String.join(", ", nodes)));
    reports
        .certificatesValidUntil()
        .forEach((node, end) -> lines.add("certificates of " + node + ": valid until " + end));
    lines.addAll(reports.advice());
    if (reports.awaitsFinishOfUpgrade()) {
      lines.add(
          "the upgrade is not finished, so new features are off; finish it with: kv upgrade finish");
    }
    if (!lines.isEmpty() || !reports.warnings().isEmpty()) {
      terminal.out().println();
    }
    for (String warning : reports.warnings()) {
      terminal.alarm(warning);
      terminal.out().println();
    }
    lines.forEach(terminal.out()::println);
  }

  private void overview() throws IOException {
    ShardMap map = status.map();
    PrintStream out = terminal.out();
    out.printf(
        "cluster %s, epoch %s: keyspaces %s%n%n",
        map.clusterId(), map.epoch(), String.join(", ", map.keyspaces().keySet()));
    nodes();
    out.println();
    groups();
    if (!status.alarms().isEmpty()) {
      out.println();
      alarms();
    }
  }

  private void nodes() throws IOException {
    RowPrinter rows =
        new RowPrinter(
            OutputFormat.TABLE,
            terminal,
            "node",
            "leads",
            "replicas",
            "MiB",
            "memory",
            "disk",
            "endpoints");
    for (ShardMap.Node node : status.map().nodes().values()) {
      long leads = 0;
      long replicas = 0;
      long bytes = 0;
      for (Group group : status.groups().values()) {
        boolean isServing = status.isServing(group);
        leads += isServing && node.name().equals(group.leader()) ? 1 : 0;
        ReplicaStatus replica = group.replicas().get(node.name());
        if (replica != null) {
          replicas += isServing ? 1 : 0;
          bytes += replica.dataBytes();
        }
      }
      List<String> endpoints = new ArrayList<>();
      node.endpoints()
          .forEach((transport, endpoint) -> endpoints.add(endpoint + " (" + transport + ")"));
      String addresses = String.join(", ", endpoints);
      if (status.silent().contains(node.name())) {
        rows.add(
            new Alarm(node.name()),
            leads,
            new Alarm("?"),
            "",
            "",
            "",
            new Alarm("not responding: " + addresses));
      } else {
        rows.add(
            node.name(),
            leads,
            replicas,
            mebibytes(bytes),
            use(node.name(), ResourceUse.MEMORY),
            use(node.name(), ResourceUse.DISK),
            addresses);
      }
    }
    rows.end();
  }

  private Object use(String node, String resource) {
    ResourceUse use = reports.use(node, resource);
    if (use == null) {
      return "-";
    }
    String percent = use.percent() + "%";
    return use.state().equals(ResourceUse.OK) ? percent : new Alarm(percent + " " + use.state());
  }

  private void groups() throws IOException {
    List<String> nodes = List.copyOf(status.map().nodes().keySet());
    List<String> columns =
        new ArrayList<>(List.of("group", "pool", "term", "committed", "snapshot"));
    columns.addAll(nodes);
    RowPrinter rows = new RowPrinter(OutputFormat.TABLE, terminal, columns.toArray(String[]::new));
    for (Group group : status.groups().values()) {
      long snapshot =
          group.replicas().values().stream()
              .mapToLong(ReplicaStatus::snapshotIndex)
              .max()
              .orElse(0);
      List<Object> row =
          new ArrayList<>(
              List.of(group.number(), pool(group), group.term(), group.commitIndex(), snapshot));
      nodes.forEach(node -> row.add(replica(group, node)));
      rows.add(row.toArray());
    }
    rows.end();
  }

  private String pool(Group group) {
    return status.isServing(group) ? group.pool() : group.pool() + " (not serving)";
  }

  private Object replica(Group group, String node) {
    ReplicaStatus replica = group.replicas().get(node);
    if (replica == null) {
      boolean isMember = group.members().contains(node);
      return isMember ? new Alarm(status.silent().contains(node) ? "?" : "missing") : "";
    }
    ReplicaHealth health = reports.health(node, group.number());
    if (health.isSick()) {
      return new Alarm(health.text());
    }
    if (replica.catchingUp()) {
      return "copying";
    }
    if (replica.role() == Role.LEADER && node.equals(group.leader())) {
      return "leads";
    }
    long lag = group.lag(replica);
    return lag == 0 ? "follows" : lag + " behind";
  }

  private void replicas() throws IOException {
    RowPrinter rows =
        new RowPrinter(
            OutputFormat.TABLE,
            terminal,
            "group",
            "pool",
            "node",
            "role",
            "term",
            "last",
            "committed",
            "applied",
            "lag",
            "snapshot",
            "MiB");
    for (Group group : status.groups().values()) {
      for (Map.Entry<String, ReplicaStatus> each : group.replicas().entrySet()) {
        ReplicaStatus replica = each.getValue();
        rows.add(
            group.number(),
            pool(group),
            each.getKey(),
            text(replica.role()),
            replica.term(),
            replica.lastIndex(),
            replica.commitIndex(),
            replica.appliedIndex(),
            group.lag(replica),
            replica.snapshotIndex(),
            mebibytes(replica.dataBytes()));
      }
    }
    rows.end();
    alarms();
  }

  private void alarms() {
    for (String alarm : status.alarms()) {
      terminal.alarm(alarm);
      terminal.out().println();
    }
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f", bytes / MEBIBYTE);
  }

  private static String text(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private static void writeUse(JsonGenerator json, String field, @Nullable ResourceUse use) {
    if (use != null) {
      json.writeObjectPropertyStart(field);
      json.writeNumberProperty("usedBytes", use.usedBytes());
      json.writeNumberProperty("limitBytes", use.limitBytes());
      json.writeNumberProperty("percent", use.percent());
      json.writeStringProperty("state", use.state());
      json.writeEndObject();
    }
  }

  private void json() throws IOException {
    JsonGenerator json = JsonOutput.generator(terminal.out());
    json.writeStartObject();
    json.writeStringProperty("cluster", status.map().clusterId());
    json.writeNumberProperty("epoch", status.map().epoch());
    json.writeArrayPropertyStart("nodes");
    for (ShardMap.Node node : status.map().nodes().values()) {
      json.writeStartObject();
      json.writeStringProperty("node", node.name());
      json.writeBooleanProperty("answers", !status.silent().contains(node.name()));
      json.writeStringProperty("state", reports.state(node.name()));
      if (reports.zones().containsKey(node.name())) {
        json.writeStringProperty("zone", reports.zones().get(node.name()));
      }
      String validUntil = reports.certificatesValidUntil().get(node.name());
      if (validUntil != null) {
        json.writeStringProperty("certificatesValidUntil", validUntil);
      }
      writeUse(json, "memory", reports.use(node.name(), ResourceUse.MEMORY));
      writeUse(json, "disk", reports.use(node.name(), ResourceUse.DISK));
      json.writeObjectPropertyStart("endpoints");
      for (var endpoint : node.endpoints().entrySet()) {
        json.writeStringProperty(endpoint.getKey(), endpoint.getValue().toString());
      }
      json.writeEndObject();
      json.writeEndObject();
    }
    json.writeEndArray();
    StatusJson.write(json, status, node -> reports.factsByNode().getOrDefault(node, Map.of()));
    json.writeObjectPropertyStart("moves");
    for (Map.Entry<String, String> move : reports.moves().entrySet()) {
      json.writeStringProperty(move.getKey(), move.getValue());
    }
    json.writeEndObject();
    json.writeArrayPropertyStart("advice");
    for (String sentence : reports.advice()) {
      json.writeString(sentence);
    }
    json.writeEndArray();
    json.writeArrayPropertyStart("warnings");
    for (String warning : reports.warnings()) {
      json.writeString(warning);
    }
    json.writeEndArray();
    json.writeEndObject();
    json.flush();
    terminal.out().write('\n');
  }
}
