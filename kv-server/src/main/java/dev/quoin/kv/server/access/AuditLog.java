package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.typesafe.config.ConfigUtil;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes one JSON line per audited request: the user, client address, operation, keys and outcome,
 * but never a value or a password. The line is written before the client receives the result.
 * Thread-safe.
 */
final class AuditLog implements AutoCloseable {
  private static final int SHOWN_KEY_BYTES = 256;
  private static final int SHOWN_KEYS = 16;
  private static final Duration LOGIN_INTERVAL = Duration.ofMinutes(1);
  private static final int MAX_LOGINS = 10_000;

  private final @Nullable RotatedFile file;
  private final boolean reads;

  /** The time of the last recorded login, by user and client host. */
  private final ConcurrentHashMap<String, Long> logins = new ConcurrentHashMap<>();

  private final Platform platform;

  /** The number of lines that could not be written. */
  @GuardedBy("this")
  private long lost;

  @GuardedBy("this")
  private int unreported;

  private AuditLog(@Nullable RotatedFile file, boolean reads, Platform platform) {
    this.file = file;
    this.reads = reads;
    this.platform = platform;
  }

  /** Opens the configured file, if any, for appending. Throws IO_ERROR if that fails. */
  static AuditLog open(SecurityConfig.Audit config, Platform platform) {
    try {
      return new AuditLog(
          config.file() == null
              ? null
              : RotatedFile.open(
                  config.file(), config.maxBytes(), config.files(), platform.files()),
          config.reads(),
          platform);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot write to the audit log " + config.file() + ": " + e, e);
    }
  }

  /** Wraps a responder to record the request's outcome, if this kind of request is audited. */
  Responder auditIfNeeded(RequestContext context, Request request, Responder responder) {
    return isAudited(request) ? auditAlways(context, request, responder) : responder;
  }

  /** Like {@link #auditIfNeeded}, but for any request: rejected reads are always audited. */
  Responder auditAlways(RequestContext context, Request request, Responder responder) {
    if (file == null) {
      return responder;
    }
    // The connection may log in as another user before the response.
    Origin origin =
        new Origin(responder.identity(), responder.client(), context.session(), context.sequence());
    return new ForwardingResponder(responder) {
      @Override
      public void answer(Response response, boolean last) {
        if (last) {
          record(
              request, response instanceof Response.Seen seen ? seen.response() : response, origin);
        }
        super.answer(response, last);
      }

      @Override
      public void fail(KvException failure) {
        record(request, Response.Failed.of(failure), origin);
        super.fail(failure);
      }
    };
  }

  private boolean isAudited(Request request) {
    RequestType type = request.type();
    return switch (type.scope()) {
      case PARTS -> request.subrequests().stream().anyMatch(this::isAudited);
      case KEY, KEYS, RANGE -> request.isWrite() || reads;
      case NODE, STORE ->
          type == RequestType.EXPORT
              ? reads
              : request.isWrite() && type != RequestType.OPEN_SESSION;
    };
  }

  /** The sender of a request, and the request's number in its session, if any. */
  private record Origin(Identity who, String client, long session, long sequence, String part) {
    Origin(Identity who, String client, long session, long sequence) {
      this(who, client, session, sequence, "");
    }

    Origin next() {
      return new Origin(who, client, session, sequence + 1);
    }

    /** Returns the origin of one of the writes that share a sequence number. */
    Origin at(int position) {
      return new Origin(who, client, session, sequence, "." + position);
    }
  }

  void record(Request request, Response response, Identity who, String client) {
    record(request, response, new Origin(who, client, RequestContext.NO_SESSION, 0));
  }

  private void record(Request request, Response response, Origin origin) {
    // A redirected request was not executed. The node that executes it records it.
    if (file == null || response instanceof Response.Moved) {
      return;
    }
    switch (request) {
      case Request.Many _, Request.WriteAll _ -> {
        List<Request> parts = request.subrequests();
        Origin partOrigin = origin;
        for (int i = 0; i < parts.size(); i++) {
          Response partResponse =
              response instanceof Response.Many answers ? answers.responses().get(i) : response;
          // The client sends a write that was left out again, and it is recorded then.
          if (isDenied(partResponse)
              || (isAudited(parts.get(i)) && !partResponse.equals(Request.WriteAll.LEFT_OUT))) {
            record(
                parts.get(i),
                partResponse,
                request instanceof Request.WriteAll ? origin.at(i) : partOrigin);
          }
          partOrigin = parts.get(i).isWrite() ? partOrigin.next() : partOrigin;
        }
      }
      case Request.ReadSnapshot read -> record(read.read(), response, origin);
      case Request.Transact transaction ->
          keysByKeyspace(transaction, response)
              .forEach((keyspace, keys) -> {
                Map<String, Object> fields = commonFields(request, keyspace, origin);
                addKeys(keys, SHOWN_KEYS, fields);
                write(fields, response);
              });
      default -> {
        Map<String, Object> fields = commonFields(request, request.namedKeyspace(), origin);
        addKeys(request, fields);
        write(fields, response);
      }
    }
  }

  private static boolean isDenied(Response response) {
    return response instanceof Response.Failed failed
        && (failed.code() == ErrorCode.FORBIDDEN || failed.code() == ErrorCode.UNAUTHENTICATED);
  }

  private Map<String, Object> commonFields(
      Request request, @Nullable String keyspace, Origin origin) {
    // Hashed, because a session's number lets its holder write in that session.
    String call =
        origin.session == RequestContext.NO_SESSION || !request.isWrite()
            ? ""
            : Integer.toHexString(Long.hashCode(origin.session))
                + "-"
                + origin.sequence
                + origin.part;
    Map<String, Object> fields = commonFields(origin.who, origin.client, call);
    fields.put("what", request.type().label());
    if (keyspace != null) {
      fields.put("keyspace", keyspace);
    }
    return fields;
  }

  /** Returns the keys of the executed or unmet branch, or of both if the transaction failed. */
  private Map<String, List<Bytes>> keysByKeyspace(Request.Transact transact, Response response) {
    List<Request> parts = transact.parts();
    if (response instanceof Response.Transacted answer) {
      boolean isAlternative =
          answer.failedCheck() != Response.Transacted.SUCCEEDED && !answer.responses().isEmpty();
      parts = isAlternative ? transact.otherwise() : transact.then();
    }
    boolean isRejected = isDenied(response);
    Map<String, List<Bytes>> keys = new LinkedHashMap<>();
    for (Request part : parts) {
      Bytes key = part.key();
      if ((isRejected || isAudited(part)) && key != null) {
        keys.computeIfAbsent(String.valueOf(part.keyspace()), name -> new ArrayList<>()).add(key);
      }
    }
    if (isRejected) {
      for (Check check : transact.checks()) {
        List<Bytes> checked = keys.computeIfAbsent(check.keyspace(), name -> new ArrayList<>());
        if (check instanceof Check.OfKey one) {
          checked.add(one.key());
        }
      }
    }
    return keys;
  }

  private static String outcome(Response response) {
    if (response instanceof Response.Failed failed) {
      return failed.code().name();
    }
    boolean conditionFailed =
        response instanceof Response.ConditionFailed
            || (response instanceof Response.Transacted answer
                && answer.failedCheck() != Response.Transacted.SUCCEEDED
                && answer.responses().isEmpty());
    return conditionFailed ? ErrorCode.CONDITION_FAILED.name() : "OK";
  }

  private static void addKeys(Request request, Map<String, Object> fields) {
    switch (request) {
      case Request.CreatePool pool -> fields.put("pool", pool.name());
      case Request.Administer command -> {
        fields.put("action", command.action().name().toLowerCase(Locale.ROOT));
        fields.put("target", command.target());
        fields.put("number", Long.toString(command.number()));
      }
      case Request.SetCapacity(_, Capacity capacity) -> {
        fields.put("entries", Long.toString(capacity.entries()));
        fields.put("bytes", Long.toString(capacity.bytes()));
      }
      case Request.RaiseLimits raise -> {
        fields.put("keyBytes", Integer.toString(raise.keyBytes()));
        fields.put("valueBytes", Integer.toString(raise.valueBytes()));
      }
      case Request.ChangeNode node -> {
        fields.put("action", node.change().name().toLowerCase(Locale.ROOT));
        fields.put("node", node.node());
      }
      // A getAll may be the gets of many callers, none of which may go unrecorded.
      case Request.GetAll all -> addKeys(all.keys(), Request.WriteAll.MAX_WRITES, fields);
      case Request.Batch batch -> addKeys(batch.keys(), SHOWN_KEYS, fields);
      case Request.Get _,
          Request.GetExpiry _,
          Request.Load _,
          Request.Put _,
          Request.Update _,
          Request.Delete _,
          Request.Scan _,
          Request.Count _,
          Request.Watch _,
          Request.DeleteRange _,
          Request.WriteAll _,
          Request.Transact _ ->
          addKeyOrRange(request.key(), request.range(), fields);
      case Request.CreateKeyspace _,
          Request.DropKeyspace _,
          Request.GetKeyspace _,
          Request.GetCapacity _,
          Request.Revalidate _,
          Request.ListKeyspaces _,
          Request.OpenSnapshot _,
          Request.ReadSnapshot _,
          Request.CloseSnapshot _,
          Request.Many _,
          Request.OpenSession _,
          Request.Export _,
          Request.FinishUpgrade _,
          Request.Ping _,
          Request.Describe _,
          Request.GetShardMap _,
          Request.GetOverview _,
          Request.ListReplicas _ -> {}
    }
  }

  private static void addKeyOrRange(
      @Nullable Bytes key, @Nullable KeyRange range, Map<String, Object> fields) {
    if (key != null) {
      fields.put("key", text(key));
    } else if (range != null) {
      fields.put("from", range.from() == null ? "" : text(range.from()));
      fields.put("to", range.to() == null ? "" : text(range.to()));
    }
  }

  private static void addKeys(List<Bytes> keys, int shown, Map<String, Object> fields) {
    fields.put("keys", keys.stream().limit(shown).map(AuditLog::text).toList());
    fields.put("count", keys.size());
  }

  private static String text(Bytes key) {
    return KeyText.of(key, SHOWN_KEY_BYTES);
  }

  /** Records a command that a transport has rejected because the caller is not authenticated. */
  void unauthenticated(String command, String keyspace, String client) {
    Map<String, Object> fields = commonFields(Identity.NOBODY, client, "");
    fields.put("what", command.toLowerCase(Locale.ROOT));
    fields.put("keyspace", keyspace);
    write(fields, ErrorCode.UNAUTHENTICATED.name());
  }

  void failedLogin(String name, String client, ErrorCode failure) {
    writeLogin(() -> name, client, failure.name());
  }

  /**
   * Records a login with verified credentials, at most once a minute per user, host and outcome,
   * because HTTP and gRPC clients authenticate with every request.
   */
  void login(AuthenticatedUser who, String client, @Nullable ErrorCode failure) {
    if (file == null) {
      return;
    }
    long now = platform.clock().nanos();
    String outcome = failure == null ? "OK" : failure.name();
    String key = who.qualifiedName() + " " + client + " " + outcome;
    Long before = logins.get(key);
    if (before == null || now - before >= LOGIN_INTERVAL.toNanos()) {
      if (logins.size() >= MAX_LOGINS) {
        logins.clear();
      }
      logins.put(key, now);
      writeLogin(who, client, outcome);
    }
  }

  private void writeLogin(Identity who, String client, String outcome) {
    Map<String, Object> fields = commonFields(who, client, "");
    fields.put("what", "login");
    write(fields, outcome);
  }

  private Map<String, Object> commonFields(Identity who, String client, String call) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.ofEpochMilli(platform.clock().wallMillis()).toString());
    if (!call.isEmpty()) {
      fields.put("call", call);
    }
    if (who instanceof AuthenticatedUser user && !user.issuer().isEmpty()) {
      fields.put("issuer", user.issuer());
    }
    fields.put("who", who.name());
    fields.put("client", client);
    return fields;
  }

  private void write(Map<String, Object> fields, Response response) {
    if (response instanceof Response.Failed failed && failed.outcome() != Outcome.NOT_APPLIED) {
      fields.put("outcome", failed.outcome().name());
    }
    write(fields, outcome(response));
  }

  private void write(Map<String, Object> fields, String outcome) {
    if (file != null) {
      fields.put("end", outcome);
      append(file, jsonLine(fields));
    }
  }

  /** Appends a line. After write failures, it first appends a line that counts the lost ones. */
  private synchronized void append(RotatedFile target, String line) {
    if (unreported > 0) {
      Map<String, Object> fields = commonFields(Identity.NOBODY, "", "");
      fields.put("what", "lost");
      fields.put("count", unreported);
      if (target.append(jsonLine(fields))) {
        unreported = 0;
      }
    }
    if (unreported > 0 || !target.append(line)) {
      unreported++;
      lost++;
    }
  }

  synchronized long lost() {
    return lost;
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }

  /** Formats strings, numbers and lists of strings as a JSON object on one line. */
  private static String jsonLine(Map<String, Object> fields) {
    return fields.entrySet().stream()
        .map(field -> ConfigUtil.quoteString(field.getKey()) + ":" + json(field.getValue()))
        .collect(Collectors.joining(",", "{", "}\n"));
  }

  private static String json(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(AuditLog::json).collect(Collectors.joining(",", "[", "]"));
    }
    return value instanceof Number ? value.toString() : ConfigUtil.quoteString(value.toString());
  }
}
