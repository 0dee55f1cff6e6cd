package dev.quoin.kv.resp.command;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.internal.call.PagedCount;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code INFO [section…]}: reports the Redis fields that clients and monitoring tools expect, plus
 * the node's own facts. An instance serves one command.
 */
final class InfoCommand {
  private static final List<String> SECTIONS =
      List.of(
          "server",
          "clients",
          "memory",
          "persistence",
          "stats",
          "replication",
          "cluster",
          "keyspace",
          "quoin");

  private static final Set<String> ALL = Set.of("all", "default", "everything");

  /** The time limit for reading a database's first page, unless INFO names the keyspace section. */
  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final RespSession session;
  private final Set<String> sections = new TreeSet<>();
  private final Map<String, String> facts = new LinkedHashMap<>();
  private final List<String> databases = new ArrayList<>();
  private boolean isInCluster;

  private InfoCommand(RespSession session) {
    this.session = session;
  }

  static Step start(RespArguments arguments, RespSession session) {
    InfoCommand info = new InfoCommand(session);
    for (int i = 1; i < arguments.count(); i++) {
      info.sections.add(arguments.text(i, 64).toLowerCase(Locale.ROOT));
    }
    return new RespCall<>(
        new Request.Describe(),
        Response.Described.class,
        (described, out) -> {
          info.facts.putAll(described.facts());
          return info.findCluster();
        });
  }

  private boolean shows(String section) {
    return sections.isEmpty()
        || sections.contains(section)
        || sections.stream().anyMatch(ALL::contains);
  }

  private Step findCluster() {
    return new RespCall<>(
        new Request.GetShardMap(0),
        Response.class,
        (response, out) -> {
          isInCluster = response instanceof Response.Mapped;
          return shows("keyspace") ? findKeyspaces() : reply();
        });
  }

  private Step findKeyspaces() {
    return new RespCall<>(
        new Request.ListKeyspaces(/* mayLag= */ true),
        Response.Names.class,
        (names, out) ->
            count(
                names.names().stream().filter(name -> session.databaseOf(name) != null).toList(),
                0));
  }

  /** Counts the keys of the databases from index {@code at} onward, then replies. */
  private Step count(List<String> names, int at) {
    return at == names.size() ? reply() : new FirstPage(names, at);
  }

  /** Reads the first page of one database, which is all of a small one. */
  private final class FirstPage implements Step.Call {
    private final List<String> names;
    private final int at;

    FirstPage(List<String> names, int at) {
      this.names = names;
      this.at = at;
    }

    @Override
    public Request request() {
      return PagedCount.of(names.get(at)).request();
    }

    @Override
    public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      long deadline = session.clock.nanos() + TIMEOUT_NANOS;
      boolean limitsTime = !sections.contains("keyspace") && context.deadlineNanos() - deadline > 0;
      node.handle(limitsTime ? context.withDeadline(deadline) : context, request(), responder);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      return response instanceof Response.Page page
          ? new Total(names, at, PagedCount.of(names.get(at)).plus(page))
          : count(names, at + 1);
    }
  }

  /** Gets the number of keys in one database from {@link KeyCounts}. */
  private final class Total implements Step.Call {
    private final List<String> names;
    private final int at;
    private final PagedCount begun;

    Total(List<String> names, int at, PagedCount begun) {
      this.names = names;
      this.at = at;
      this.begun = begun;
    }

    @Override
    public Request request() {
      return new Request.Count(begun.keyspace(), KeyRange.all());
    }

    @Override
    public boolean isDirect() {
      return false;
    }

    @Override
    public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      var _ =
          session
              .counts
              .latest(begun, session.connection)
              .thenAccept(keys -> responder.answer(new Response.Counted(keys), true));
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      if (response instanceof Response.Counted counted && counted.count() > 0) {
        databases.add(
            session.databaseOf(names.get(at))
                + ":keys="
                + counted.count()
                + ",expires=0,avg_ttl=0");
      }
      return count(names, at + 1);
    }
  }

  private Step.Reply reply() {
    return out -> {
      StringBuilder text = new StringBuilder();
      for (String section : SECTIONS) {
        if (shows(section)) {
          text.append(text.isEmpty() ? "" : "\r\n").append("# ");
          text.append(Character.toUpperCase(section.charAt(0))).append(section.substring(1));
          text.append("\r\n");
          lines(section).forEach(line -> text.append(line).append("\r\n"));
        }
      }
      RespWriter.verbatim(out, session, text.toString());
    };
  }

  private List<String> lines(String section) {
    return switch (section) {
      case "server" -> server();
      case "clients" -> List.of("connected_clients:" + facts.getOrDefault("connections", "1"));
      case "memory" -> memory();
      case "persistence" -> List.of("loading:0");
      case "stats" -> List.of("evicted_keys:" + new StatusFacts(facts).evictions());
      case "replication" -> List.of("role:master", "connected_slaves:0");
      case "cluster" -> List.of("cluster_enabled:" + (isInCluster ? 1 : 0));
      case "keyspace" -> databases;
      default ->
          facts.entrySet().stream()
              .map(fact -> fact.getKey().replace(' ', '_') + ":" + fact.getValue())
              .toList();
    };
  }

  private List<String> server() {
    long seconds = Long.parseLong(facts.getOrDefault("uptime_seconds", "0"));
    return List.of(
        "redis_version:" + RespSession.REDIS_VERSION,
        "redis_mode:" + (isInCluster ? "cluster" : "standalone"),
        "os:" + System.getProperty("os.name") + " " + System.getProperty("os.version"),
        "arch_bits:64",
        "process_id:" + ProcessHandle.current().pid(),
        "uptime_in_seconds:" + seconds,
        "uptime_in_days:" + TimeUnit.SECONDS.toDays(seconds));
  }

  private List<String> memory() {
    boolean evicts = facts.containsKey(Facts.CAPACITY + session.keyspace());
    Runtime runtime = Runtime.getRuntime();
    long used = runtime.totalMemory() - runtime.freeMemory();
    return List.of(
        "used_memory:" + used,
        "used_memory_human:" + mebibytes(used),
        "maxmemory:" + runtime.maxMemory(),
        "maxmemory_human:" + mebibytes(runtime.maxMemory()),
        "maxmemory_policy:" + (evicts ? "allkeys-lru" : "noeviction"));
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.2fM", bytes / (double) (1 << 20));
  }
}
