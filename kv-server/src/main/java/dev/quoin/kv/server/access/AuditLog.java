package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.typesafe.config.ConfigUtil;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.io.IOException;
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
  private static final long LOGIN_INTERVAL_MILLIS = 60_000;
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
  Responder auditIfNeeded(Request request, Responder responder) {
    return isAudited(request) ? auditAlways(request, responder) : responder;
  }

  /** Like {@link #auditIfNeeded}, but for any request: rejected reads are always audited. */
  Responder auditAlways(Request request, Responder responder) {
    if (file == null) {
      return responder;
    }
    return new ForwardingResponder(responder) {
      @Override
      public void answer(Response response, boolean last) {
        if (last) {
          record(
              request,
              response instanceof Response.Seen seen ? seen.response() : response,
              identity(),
              client());
        }
        super.answer(response, last);
      }

      @Override
      public void fail(KvException failure) {
        record(request, Response.Failed.of(failure), identity(), client());
        super.fail(failure);
      }
    };
  }

  private boolean isAudited(Request request) {
    RequestType type = RequestType.of(request);
    return switch (type.scope()) {
      case PARTS -> RequestType.parts(request).stream().anyMatch(this::isAudited);
      case KEY, KEYS, RANGE -> request.isWrite() || reads;
      case NODE, STORE ->
          type == RequestType.EXPORT
              ? reads
              : request.isWrite() && type != RequestType.OPEN_SESSION;
    };
  }

  void record(Request request, Response response, Identity who, String client) {
    if (file == null) {
      return;
    }
    switch (RequestType.of(request)) {
      case MANY -> {
        List<Request> parts = RequestType.parts(request);
        for (int i = 0; i < parts.size(); i++) {
          Response partResponse =
              response instanceof Response.Many answers ? answers.responses().get(i) : response;
          if (isAudited(parts.get(i)) || isDenied(partResponse)) {
            record(parts.get(i), partResponse, who, client);
          }
        }
      }
      case READ_SNAPSHOT -> record(((Request.ReadSnapshot) request).read(), response, who, client);
      case TRANSACT ->
          keysByKeyspace((Request.Transact) request, response)
              .forEach(
                  (keyspace, keys) -> {
                    Map<String, Object> fields = commonFields(request, keyspace, who, client);
                    addKeys(keys, fields);
                    write(fields, outcome(response));
                  });
      default -> {
        Map<String, Object> fields =
            commonFields(request, RequestType.keyspace(request), who, client);
        addKeys(request, fields);
        write(fields, outcome(response));
      }
    }
  }

  private static boolean isDenied(Response response) {
    return response instanceof Response.Failed failed
        && (failed.code() == ErrorCode.FORBIDDEN || failed.code() == ErrorCode.UNAUTHENTICATED);
  }

  private Map<String, Object> commonFields(
      Request request, @Nullable String keyspace, Identity who, String client) {
    Map<String, Object> fields = commonFields(who.name(), client);
    fields.put("what", RequestType.of(request).label());
    if (keyspace != null) {
      fields.put("keyspace", keyspace);
    }
    return fields;
  }

  /** Returns the keys of the branch that was executed, or those of both branches if neither was. */
  private Map<String, List<Bytes>> keysByKeyspace(Request.Transact transact, Response response) {
    List<Request> parts = transact.parts();
    if (response instanceof Response.Transacted answer && !answer.responses().isEmpty()) {
      boolean isAlternative = answer.failedCheck() != Response.Transacted.SUCCEEDED;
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
        if (check instanceof Check.Unchanged one) {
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
    Bytes key = request.key();
    KeyRange range = request.range();
    RequestType type = RequestType.of(request);
    if (type == RequestType.CREATE_POOL) {
      fields.put("pool", ((Request.CreatePool) request).name());
    } else if (type == RequestType.ADMINISTER) {
      Request.Administer command = (Request.Administer) request;
      fields.put("action", command.action().name().toLowerCase(Locale.ROOT));
      fields.put("target", command.target());
      fields.put("number", Long.toString(command.number()));
    } else if (type == RequestType.SET_CAPACITY) {
      Capacity capacity = ((Request.SetCapacity) request).capacity();
      fields.put("entries", Long.toString(capacity.entries()));
      fields.put("bytes", Long.toString(capacity.bytes()));
    } else if (type == RequestType.CHANGE_NODE) {
      fields.put("node", ((Request.ChangeNode) request).node());
    } else if (type.scope() == RequestType.Scope.KEYS) {
      addKeys(RequestType.keys(request), fields);
    } else if (key != null) {
      fields.put("key", text(key));
    } else if (range != null) {
      fields.put("from", range.from() == null ? "" : text(range.from()));
      fields.put("to", range.to() == null ? "" : text(range.to()));
    }
  }

  private static void addKeys(List<Bytes> keys, Map<String, Object> fields) {
    fields.put("keys", keys.stream().limit(SHOWN_KEYS).map(AuditLog::text).toList());
    fields.put("count", keys.size());
  }

  private static String text(Bytes key) {
    return KeyText.of(key, SHOWN_KEY_BYTES);
  }

  /** Records a command that a transport has rejected because the caller is not authenticated. */
  void unauthenticated(String command, String keyspace, String client) {
    Map<String, Object> fields = commonFields("", client);
    fields.put("what", command.toLowerCase(Locale.ROOT));
    fields.put("keyspace", keyspace);
    write(fields, ErrorCode.UNAUTHENTICATED.name());
  }

  void login(String name, String client, boolean succeeded) {
    if (file != null) {
      Map<String, Object> fields = commonFields(name, client);
      fields.put("what", "login");
      if (logins.size() >= MAX_LOGINS) {
        logins.clear();
      }
      if (succeeded) {
        logins.put(name + " " + client, platform.clock().wallMillis());
      }
      write(fields, succeeded ? "OK" : ErrorCode.UNAUTHENTICATED.name());
    }
  }

  /**
   * Records a login with cached credentials, at most once a minute per user and host, because HTTP
   * clients authenticate with every request.
   */
  void repeatedLogin(String name, String client) {
    if (file == null) {
      return;
    }
    long now = platform.clock().wallMillis();
    String who = name + " " + client;
    Long before = logins.get(who);
    if (before == null || now - before >= LOGIN_INTERVAL_MILLIS) {
      login(name, client, true);
    }
  }

  private Map<String, Object> commonFields(String who, String client) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.ofEpochMilli(platform.clock().wallMillis()).toString());
    fields.put("who", who);
    fields.put("client", client);
    return fields;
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
      Map<String, Object> fields = commonFields("", "");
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
