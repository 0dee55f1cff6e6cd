package dev.quoin.kv.transport.netty.codec;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Credentials;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One named message of each kind and variant, for the golden file and the mutation tests. */
final class Samples {
  /** Five seconds after the clock's zero. */
  private static final long DEADLINE = 5_000_000_000L;

  private static final Version VERSION = new Version(0x123456789AL, 7);
  private static final Version UNSIGNED = new Version(-1, -1);
  private static final Entry ENTRY = new Entry(utf8("k"), utf8("value"), VERSION);
  private static final Entry KEY_ONLY = new Entry(utf8("k2"), Bytes.EMPTY, UNSIGNED);

  private Samples() {}

  /** Returns all frames and handshakes, in the order of the golden file. */
  static Map<String, Object> all() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("hello-client", Hello.of(20 << 20, Hello.CLIENT, "", ""));
    Credentials caller = new Credentials("ann", "secret");
    all.put("hello-caller", Hello.of(20 << 20, Hello.CLIENT, "", "").withCredentials(caller));
    all.put("hello-peer", Hello.of(20 << 20, Hello.PEER, "cluster-7", "node-ä"));
    all.put("welcome", new Welcome(0, Hello.VERSION, 0, 20 << 20, "cluster-7", "", ""));
    all.put("welcome-updates", welcome(1));
    all.put("welcome-transactions", welcome(3));
    all.put("welcome-watches", welcome(7));
    all.put("welcome-eventual-pools", welcome(15));
    all.put("welcome-exports", welcome(31));
    all.put("welcome-stamps-and-leases", welcome(127));
    all.put("welcome-expiring-batches", welcome(255));
    all.put("welcome-elastic-pools", welcome(511));
    all.put("welcome-capacities", welcome(1023));
    all.put("welcome-snapshots-and-near-caches", welcome(4095));
    all.put("welcome-write-all", welcome(8191));
    all.put("welcome-counter-checks", welcome(16383));
    all.put("welcome-validated-reads", welcome(32767));
    all.put("welcome-scanned-expiries", welcome(65535));
    all.put("welcome-tuple-routes", welcome(524287));
    all.put("welcome-watched-expiries", welcome(1048575));
    all.put("welcome-member-status", Welcome.of(20 << 20, "cluster-7"));
    all.put(
        "welcome-refusal",
        Welcome.refusal(KvException.notApplied(ErrorCode.OVERLOADED, "too many connections")));
    contexts()
        .forEach((name, context) -> all.put("context-" + name, new RequestFrame(context, ping())));
    requests()
        .forEach((name, request) ->
            all.put("request-" + name, new RequestFrame(RequestContext.until(DEADLINE), request)));
    responses()
        .forEach((name, response) -> all.put("answer-" + name, new ResponseFrame(response, true)));
    all.put(
        "answer-of-a-stream", new ResponseFrame(new Response.Page(List.of(ENTRY), true), false));
    for (ErrorCode code : ErrorCode.values()) {
      for (Outcome outcome : Outcome.values()) {
        all.put("failure-" + code.number() + "-" + outcome, new KvException(code, outcome, "why"));
      }
    }
    all.put("cancel", new Plain(Frame.CANCEL, List.of()));
    all.put("credit", new Plain(Frame.CREDIT, List.of(300)));
    all.put("ping", new Plain(Frame.PING, List.of()));
    all.put("pong", new Plain(Frame.PONG, List.of()));
    all.put("go-away", new Plain(Frame.GO_AWAY, List.of(0, "the node is about to stop")));
    all.put("peer", new Peer(0x0102030405060708L, utf8("append entries")));
    return all;
  }

  private static Request ping() {
    return new Request.Ping();
  }

  private static Map<String, RequestContext> contexts() {
    RequestContext bare = RequestContext.until(DEADLINE);
    Map<String, RequestContext> all = new TreeMap<>();
    all.put("bare", bare);
    all.put("session", bare.withSession(0xFEDCBA9876543210L, 300, 299));
    all.put(
        "principal",
        new RequestContext(
            DEADLINE, 0, 0, 0, "alice", null, null, 0, 0, RequestContext.NO_STAMP, false));
    all.put(
        "trace",
        new RequestContext(
            DEADLINE,
            0,
            0,
            0,
            null,
            "00-4bf9-00f0-01",
            null,
            0,
            0,
            RequestContext.NO_STAMP,
            false));
    all.put(
        "read-token",
        new RequestContext(
            DEADLINE, 0, 0, 0, null, null, utf8("tok"), 0, 0, RequestContext.NO_STAMP, false));
    all.put(
        "map-epoch",
        new RequestContext(
            DEADLINE, 0, 0, 0, null, null, null, 129, 0, RequestContext.NO_STAMP, false));
    all.put(
        "hops",
        new RequestContext(
            DEADLINE, 0, 0, 0, null, null, null, 0, 1, RequestContext.NO_STAMP, false));
    all.put("validated", bare.withValidated(true));
    all.put(
        "all",
        new RequestContext(
            DEADLINE, 1, 2, 1, "", "t", Bytes.EMPTY, 3, 1, RequestContext.NO_STAMP, false));
    return all;
  }

  private static Map<String, Request> requests() {
    Map<String, Request> all = new LinkedHashMap<>();
    all.put("ping", ping());
    all.put("describe", new Request.Describe());
    all.put("list-keyspaces", new Request.ListKeyspaces());
    all.put("open-session", new Request.OpenSession(0xFEDCBA9876543210L));
    all.put("get", new Request.Get("default", utf8("key"), ReadOptions.DEFAULT));
    for (Consistency level : Consistency.values()) {
      all.put(
          "get-" + level.name().toLowerCase(java.util.Locale.ROOT),
          new Request.Get("äöü", Bytes.EMPTY, ReadOptions.of(level)));
    }
    all.put(
        "get-all",
        new Request.GetAll("default", List.of(utf8("a"), utf8("b")), ReadOptions.DEFAULT));
    all.put("put", put(PutOptions.ALWAYS));
    all.put("put-if-absent", put(PutOptions.ifAbsent()));
    all.put("put-if-version", put(PutOptions.ifVersion(VERSION)));
    all.put("delete", new Request.Delete("default", utf8("key"), DeleteOptions.ALWAYS));
    all.put(
        "delete-if-version",
        new Request.Delete("default", utf8("key"), DeleteOptions.ifVersion(UNSIGNED)));
    all.put("delete-range", new Request.DeleteRange("default", KeyRange.prefix(utf8("user:"))));
    all.put(
        "batch",
        new Request.Batch(
            "default", Batch.builder().put(utf8("a"), utf8("1")).delete(utf8("b")).build()));
    all.put(
        "scan",
        new Request.Scan(
            "default", Scan.all().pageBytes(Scan.DEFAULT_PAGE_BYTES), Request.Scan.ALL_PAGES));
    all.put(
        "scan-narrow",
        new Request.Scan(
            "default",
            Scan.range(KeyRange.of(utf8("a"), utf8("b")))
                .reversed()
                .keysOnly()
                .limit(10)
                .pageBytes(1_000)
                .with(ReadOptions.of(Consistency.SEQUENTIAL)),
            1));
    all.put("count", new Request.Count("default", KeyRange.atLeast(utf8("m"))));

    all.put("count-below", new Request.Count("default", KeyRange.lessThan(utf8("m"))));
    all.put("count-bytes", new Request.Count("default", KeyRange.atLeast(utf8("m")), true));
    all.put("get-keyspace", new Request.GetKeyspace("day"));
    all.put("drop-numbered-keyspace", new Request.DropKeyspace("day", 7));
    all.put("many", new Request.Many(many()));
    all.putAll(ClusterSamples.requests());
    all.putAll(UpdateSamples.requests());
    all.putAll(TransactionSamples.requests());
    all.putAll(WatchSamples.requests());
    return all;
  }

  private static List<Request> many() {
    List<Request> parts = new ArrayList<>();
    parts.add(new Request.Get("default", utf8("a"), ReadOptions.DEFAULT));
    parts.add(put(PutOptions.ALWAYS));
    parts.add(new Request.Delete("other", utf8("c"), DeleteOptions.ALWAYS));
    return parts;
  }

  private static Request put(PutOptions options) {
    return new Request.Put("default", utf8("key"), utf8("value"), options);
  }

  private static Map<String, Response> responses() {
    Map<String, Response> all = new LinkedHashMap<>();
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("version", "0.1.0");
    facts.put("engine", "mmap");
    all.put("done", Response.Done.INSTANCE);
    all.put("described", new Response.Described(facts));
    all.put("names", new Response.Names(List.of("default", "äöü")));
    all.put("found", new Response.Found(ENTRY));
    all.put("found-nothing", Response.Found.NOTHING);
    all.put("entries", new Response.Entries(List.of(ENTRY, KEY_ONLY)));
    all.put("page-last", new Response.Page(List.of(), false));
    all.put("written", new Response.Written(VERSION));
    all.put("condition-failed", new Response.ConditionFailed(UNSIGNED));
    all.put("condition-failed-absent", new Response.ConditionFailed(null));
    all.put("counted", new Response.Counted(1L << 40));
    all.put("counted-bytes", new Response.Counted(2, 300));
    all.put("defined", new Response.Defined(7, RouteRule.tuple()));
    all.put("removed", new Response.Removed(100, true));
    all.put(
        "many",
        new Response.Many(
            List.of(
                Response.Found.NOTHING,
                new Response.Failed(ErrorCode.NO_SPACE, Outcome.NOT_APPLIED, "full"))));
    all.putAll(ClusterSamples.responses());
    all.putAll(UpdateSamples.responses());
    all.putAll(TransactionSamples.responses());
    all.putAll(WatchSamples.responses());
    return all;
  }

  /** A request with its context. */
  record RequestFrame(RequestContext context, Request request) {}

  /** A response, which may be the last of its call. */
  record ResponseFrame(Response response, boolean last) {}

  /** A control frame with integer and string fields. */
  record Plain(int kind, List<Object> fields) {}

  /** A message between nodes. */
  record Peer(long group, Bytes payload) {}

  private static Welcome welcome(int features) {
    return new Welcome(0, Hello.VERSION, features, 20 << 20, "cluster-7", "", "");
  }
}
