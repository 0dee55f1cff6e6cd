package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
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
import org.jspecify.annotations.Nullable;

/**
 * Who did what, on which keys, from where, and how it ended: a line of JSON each, never with a
 * value or a password. Written down when it has ended, before the caller is told. Thread-safe.
 */
final class AuditLog implements AutoCloseable {
  private static final int SHOWN_KEY_BYTES = 256;
  private static final int SHOWN_KEYS = 16;
  private static final long AGAIN_MILLIS = 60_000;
  private static final int MAX_LOGINS = 10_000;

  private final @Nullable RotatedFile file;
  private final boolean reads;

  /** When somebody was last noted to have come from a host. */
  private final ConcurrentHashMap<String, Long> logins = new ConcurrentHashMap<>();

  private final Platform platform;

  // Lines that could not be written. Guarded by this.
  private long lost;
  private int unreported;

  private AuditLog(@Nullable RotatedFile file, boolean reads, Platform platform) {
    this.file = file;
    this.reads = reads;
    this.platform = platform;
  }

  /**
   * Opens the file, behind what is there; none if the configuration names none.
   *
   * @throws KvException IO_ERROR
   */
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
          ErrorCode.IO_ERROR, "the audit log " + config.file() + " cannot be written: " + e, e);
    }
  }

  /** Returns who answers a request in the place of a responder, so that its end is noted. */
  Responder watch(Request request, Responder responder) {
    return isNoted(request) ? watchAll(request, responder) : responder;
  }

  /** As {@link #watch}, also for reads, as what is refused is always noted. */
  Responder watchAll(Request request, Responder responder) {
    if (file == null) {
      return responder;
    }
    return new ForwardingResponder(responder) {
      @Override
      public void answer(Response response, boolean last) {
        if (last) {
          note(
              request,
              response instanceof Response.Seen seen ? seen.response() : response,
              identity(),
              client());
        }
        super.answer(response, last);
      }

      @Override
      public void fail(KvException failure) {
        note(request, Response.Failed.of(failure), identity(), client());
        super.fail(failure);
      }
    };
  }

  private boolean isNoted(Request request) {
    RequestType type = RequestType.of(request);
    return switch (type.scope()) {
      case PARTS -> RequestType.parts(request).stream().anyMatch(this::isNoted);
      case KEY, KEYS, RANGE -> request.isWrite() || reads;
      case NODE, STORE ->
          type == RequestType.EXPORT
              ? reads
              : request.isWrite() && type != RequestType.OPEN_SESSION;
    };
  }

  /** Records how a request has ended. */
  void note(Request request, Response response, Identity who, String client) {
    if (file == null) {
      return;
    }
    switch (RequestType.of(request)) {
      case MANY -> {
        List<Request> parts = RequestType.parts(request);
        for (int i = 0; i < parts.size(); i++) {
          Response its =
              response instanceof Response.Many answers ? answers.responses().get(i) : response;
          if (isNoted(parts.get(i)) || isRefusal(its)) {
            note(parts.get(i), its, who, client);
          }
        }
      }
      case TRANSACT ->
          keysByKeyspace((Request.Transact) request, response)
              .forEach(
                  (keyspace, keys) -> {
                    Map<String, Object> fields = begin(request, keyspace, who, client);
                    addKeys(keys, fields);
                    write(fields, end(response));
                  });
      default -> {
        Map<String, Object> fields = begin(request, RequestType.keyspace(request), who, client);
        addKeys(request, fields);
        write(fields, end(response));
      }
    }
  }

  private static boolean isRefusal(Response response) {
    return response instanceof Response.Failed failed
        && (failed.code() == ErrorCode.FORBIDDEN || failed.code() == ErrorCode.UNAUTHENTICATED);
  }

  private Map<String, Object> begin(
      Request request, @Nullable String keyspace, Identity who, String client) {
    Map<String, Object> fields = begin(who.name(), client);
    fields.put("what", RequestType.of(request).label());
    if (keyspace != null) {
      fields.put("keyspace", keyspace);
    }
    return fields;
  }

  /** Returns the keys of what was done, or else of all that was not. */
  private Map<String, List<Bytes>> keysByKeyspace(Request.Transact transact, Response response) {
    List<Request> parts = transact.parts();
    if (response instanceof Response.Transacted answer && !answer.responses().isEmpty()) {
      boolean isAlternative = answer.failedCheck() != Response.Transacted.SUCCEEDED;
      parts = isAlternative ? transact.otherwise() : transact.then();
    }
    boolean isRejected = isRefusal(response);
    Map<String, List<Bytes>> keys = new LinkedHashMap<>();
    for (Request part : parts) {
      Bytes key = part.key();
      if ((isRejected || isNoted(part)) && key != null) {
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

  private static String end(Response response) {
    if (response instanceof Response.Failed failed) {
      return failed.code().name();
    }
    boolean isRefused =
        response instanceof Response.ConditionFailed
            || (response instanceof Response.Transacted answer
                && answer.failedCheck() != Response.Transacted.SUCCEEDED
                && answer.responses().isEmpty());
    return isRefused ? ErrorCode.CONDITION_FAILED.name() : "OK";
  }

  private static void addKeys(Request request, Map<String, Object> fields) {
    Bytes key = request.key();
    KeyRange range = request.range();
    RequestType type = RequestType.of(request);
    if (type == RequestType.CREATE_POOL) {
      fields.put("pool", ((Request.CreatePool) request).name());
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
    Map<String, Object> fields = begin("", client);
    fields.put("what", command.toLowerCase(Locale.ROOT));
    fields.put("keyspace", keyspace);
    write(fields, ErrorCode.UNAUTHENTICATED.name());
  }

  /** Notes that somebody has said who he is, rightly or not. */
  void login(String name, String client, boolean isRight) {
    if (file != null) {
      Map<String, Object> fields = begin(name, client);
      fields.put("what", "login");
      if (logins.size() >= MAX_LOGINS) {
        logins.clear();
      }
      if (isRight) {
        logins.put(name + " " + client, platform.clock().wallMillis());
      }
      write(fields, isRight ? "OK" : ErrorCode.UNAUTHENTICATED.name());
    }
  }

  /**
   * Notes that somebody has said once more who he is, unless he did so from the same host within a
   * minute: over HTTP that is part of each request.
   */
  void loginAgain(String name, String client) {
    if (file == null) {
      return;
    }
    long now = platform.clock().wallMillis();
    String who = name + " " + client;
    Long before = logins.get(who);
    if (before == null || now - before >= AGAIN_MILLIS) {
      login(name, client, true);
    }
  }

  private Map<String, Object> begin(String who, String client) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.ofEpochMilli(platform.clock().wallMillis()).toString());
    fields.put("who", who);
    fields.put("client", client);
    return fields;
  }

  private void write(Map<String, Object> fields, String end) {
    RotatedFile into = file;
    if (into != null) {
      fields.put("end", end);
      append(into, JsonLine.of(fields));
    }
  }

  /** A line that says how many were lost comes before the first one that can be written again. */
  private synchronized void append(RotatedFile into, String line) {
    if (unreported > 0) {
      Map<String, Object> fields = begin("", "");
      fields.put("what", "lost");
      fields.put("count", unreported);
      if (into.append(JsonLine.of(fields))) {
        unreported = 0;
      }
    }
    if (unreported > 0 || !into.append(line)) {
      unreported++;
      lost++;
    }
  }

  /** Returns how many lines could not be written since the node started. */
  synchronized long lost() {
    return lost;
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
