package dev.quoin.kv.server.overview;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.server.overview.TrafficLog.Step;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The Describe response, replicas and recent traffic that a node contributes to an overview. */
record NodeReport(
    Map<String, String> facts,
    List<ReplicaStatus> replicas,
    List<Step> steps,
    List<SlowCall> slowest) {
  private static final int FORMAT = 1;
  private static final int MAX_TEXT_BYTES = 1 << 16;
  private static final ReplicaStatus.Role[] ROLES = ReplicaStatus.Role.values();

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(facts.size());
    facts.forEach((name, fact) -> out.text(name).text(fact));
    out.list(replicas, replica -> write(out, replica));
    out.list(steps, step -> write(out, step));
    out.list(slowest, call -> write(out, call));
    return out.finish();
  }

  static NodeReport decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "node report");
    in.format(FORMAT);
    Map<String, String> facts = new LinkedHashMap<>();
    for (int left = in.number("facts", 0, in.remaining()); left > 0; left--) {
      facts.put(in.text("name", MAX_TEXT_BYTES), in.text("fact", MAX_TEXT_BYTES));
    }
    NodeReport report =
        new NodeReport(
            facts,
            in.list("replicas", NodeReport::replica),
            in.list("steps", NodeReport::step),
            in.list("slow calls", NodeReport::slowCall));
    in.end();
    return report;
  }

  @SuppressWarnings("EnumOrdinal") // The order of the roles is stable.
  private static void write(BinaryWriter out, ReplicaStatus replica) {
    String leader = replica.leader();
    out.number(replica.group())
        .text(replica.pool())
        .number(replica.role().ordinal())
        .optional(leader == null ? null : Bytes.utf8(leader))
        .number(replica.term())
        .number(replica.lastIndex())
        .number(replica.commitIndex())
        .number(replica.appliedIndex())
        .number(replica.snapshotIndex())
        .number(replica.dataBytes())
        .flag(replica.catchingUp());
  }

  private static ReplicaStatus replica(BinaryReader in) {
    long group = in.number();
    String pool = in.text("pool", MAX_TEXT_BYTES);
    ReplicaStatus.Role role = ROLES[in.number("role", 0, ROLES.length - 1)];
    Bytes leader = in.optional("leader", MAX_TEXT_BYTES);
    return new ReplicaStatus(
        group,
        pool,
        role,
        leader == null ? null : leader.toUtf8(),
        in.number("term", 0, Integer.MAX_VALUE),
        in.number(),
        in.number(),
        in.number(),
        in.number(),
        in.number(),
        in.flag("catching up"));
  }

  private static void write(BinaryWriter out, Step step) {
    RequestTotals requests = step.requests();
    out.number(step.number()).number(step.nanos());
    out.number(requests.reads()).number(requests.writes()).number(requests.failures());
    out.list(requests.buckets(), out::number);
  }

  private static Step step(BinaryReader in) {
    long number = in.number();
    long nanos = in.number();
    long reads = in.number();
    long writes = in.number();
    long failures = in.number();
    List<Long> buckets = in.list("buckets", BinaryReader::number);
    return new Step(number, nanos, new RequestTotals(reads, writes, failures, buckets));
  }

  private static void write(BinaryWriter out, SlowCall call) {
    out.number(call.atMillis()).number(call.nanos());
    out.text(call.node()).text(call.wire()).text(call.verb()).text(call.keyspace());
    out.optional(call.key()).text(call.outcome());
  }

  private static SlowCall slowCall(BinaryReader in) {
    return new SlowCall(
        in.number(),
        in.number(),
        in.text("node", MAX_TEXT_BYTES),
        in.text("wire", MAX_TEXT_BYTES),
        in.text("verb", MAX_TEXT_BYTES),
        in.text("keyspace", MAX_TEXT_BYTES),
        in.optional("key", MAX_TEXT_BYTES),
        in.text("outcome", MAX_TEXT_BYTES));
  }
}
