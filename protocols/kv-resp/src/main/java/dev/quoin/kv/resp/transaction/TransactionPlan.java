package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute the commands between MULTI and EXEC as a {@link Request.Transact}.
 *
 * <p>A {@link Rewrite}, such as HSET, needs the current value. The plan reads those keys first,
 * follows each value through the queued commands, and requires the keys to be unchanged at commit.
 * If one has changed, a new plan starts over. Used only on the connection's event loop.
 */
public final class TransactionPlan {
  /** A few bytes of commands can each put another copy of a large hash. */
  private static final int MAX_REWRITTEN_BYTES = (int) Share.REDIS_TRANSACTION.ofHeap();

  private final String keyspace;
  private final List<Check> watched;
  private final List<QueuedCommand> queued;
  private final Clock clock;
  private final RespVersion session;

  /** The value of each rewritten key after the parts so far; null if it is absent. */
  private final Map<Bytes, @Nullable Bytes> values = new HashMap<>();

  /**
   * The index of a key's last part, if that is the put of a rewrite, which the next one replaces.
   */
  private final Map<Bytes, Integer> replaceable = new HashMap<>();

  private final List<Request> parts = new ArrayList<>();

  /** The index of each command's first part. */
  private final List<Integer> starts = new ArrayList<>();

  /** The size of the values that the rewrites put. */
  private long rewrittenBytes;

  public TransactionPlan(
      String keyspace,
      List<Check> watched,
      List<QueuedCommand> queued,
      Clock clock,
      RespVersion session) {
    this.keyspace = keyspace;
    this.watched = watched;
    this.queued = queued;
    this.clock = clock;
    this.session = session;
  }

  /** Returns the first step, which leads to the reply to EXEC. */
  public Step start() {
    Set<Bytes> keys = new LinkedHashSet<>();
    for (QueuedCommand command : queued) {
      if (command.rewrite() != null) {
        keys.add(key(command.rewrite().request()));
      }
    }
    if (keys.isEmpty()) {
      return commit(keys, List.of());
    }
    return RespCall.exclusive(
        new Request.GetAll(keyspace, List.copyOf(keys), ReadOptions.DEFAULT),
        Response.class,
        (response, out) ->
            response instanceof Response.Entries found
                ? commit(keys, found.entries())
                : failure(response));
  }

  private static Bytes key(Request request) {
    return Objects.requireNonNull(request.key());
  }

  private Step commit(Set<Bytes> keys, List<Entry> found) {
    Map<Bytes, Entry> entries = new HashMap<>();
    found.forEach(entry -> entries.put(entry.key(), entry));
    List<Check> checks = new ArrayList<>(watched);
    for (Bytes key : keys) {
      Entry entry = entries.get(key);
      values.put(key, entry == null ? null : entry.value());
      checks.add(new Check.Unchanged(keyspace, key, entry == null ? null : entry.version()));
    }
    for (QueuedCommand command : queued) {
      starts.add(parts.size());
      command.parts().forEach(this::add);
      if (command.rewrite() != null) {
        apply(command.rewrite());
      }
      if (rewrittenBytes > MAX_REWRITTEN_BYTES) {
        return failure(
            new Response.Failed(
                ErrorCode.TOO_LARGE,
                Outcome.NOT_APPLIED,
                "the transaction rewrites more than %s bytes of values; send fewer commands at a time"
                    .formatted(MAX_REWRITTEN_BYTES)));
      }
    }
    if (parts.isEmpty() && checks.isEmpty()) {
      return (Step.Reply) out -> reply(List.of(), out);
    }
    return RespCall.exclusive(
        new Request.Transact(checks, parts, List.of()),
        Response.class,
        (response, out) -> {
          if (!(response instanceof Response.Transacted done)) {
            return failure(response);
          } else if (done.failedCheck() >= watched.size()) {
            return new TransactionPlan(keyspace, watched, queued, clock, session).start();
          } else if (done.failedCheck() == Response.Transacted.SUCCEEDED) {
            reply(done.responses(), out);
          } else {
            RespWriter.nullArray(out, session);
          }
          return null;
        });
  }

  private void apply(Rewrite rewrite) {
    Bytes key = key(rewrite.request());
    Rewrite.Decision decision = rewrite.decide(values.get(key));
    if (decision.deletes()) {
      add(new Request.Delete(keyspace, key, DeleteOptions.ALWAYS));
    } else if (decision.value() != null) {
      rewrittenBytes += decision.value().length();
      Integer last = replaceable.get(key);
      if (last != null
          && decision.expiry() instanceof Expiry.Kept
          && parts.get(last) instanceof Request.Put earlier) {
        rewrittenBytes -= earlier.value().length();
        parts.set(last, new Request.Put(keyspace, key, decision.value(), earlier.options()));
        values.put(key, decision.value());
      } else {
        add(
            new Request.Put(
                keyspace, key, decision.value(), PutOptions.ALWAYS.expires(decision.expiry())));
        replaceable.put(key, parts.size() - 1);
      }
    }
  }

  private void add(Request part) {
    Bytes key = key(part);
    parts.add(part);
    replaceable.remove(key);
    if (values.containsKey(key)) {
      values.put(key, valueAfter(part, values.get(key)));
    }
  }

  private @Nullable Bytes valueAfter(Request part, @Nullable Bytes value) {
    if (part instanceof Request.Put put) {
      return isPast(put.options().expiry()) ? null : put.value();
    } else if (part instanceof Request.Update update
        && update.edit() instanceof Edit.Expire expire) {
      return isPast(expire.expiry()) ? null : value;
    } else if (part instanceof Request.Update update
        && update.edit() instanceof Edit.Increment increment) {
      try {
        return Bytes.utf8(Long.toString(increment.addTo(update.key(), value)));
      } catch (KvException e) {
        // The node fails the whole transaction in the same way, and reports it.
        return value;
      }
    }
    return part instanceof Request.Delete ? null : value;
  }

  private boolean isPast(Expiry expiry) {
    return expiry instanceof Expiry.At at && at.epochMillis() <= clock.wallMillis();
  }

  private void reply(List<Response> responses, ByteBuf out) {
    RespWriter.array(out, queued.size());
    for (int i = 0; i < queued.size(); i++) {
      QueuedCommand command = queued.get(i);
      int start = starts.get(i);
      command.reply().write(responses.subList(start, start + command.parts().size()), out);
    }
  }

  /**
   * Returns the error for a failed EXEC. A transaction that was certainly not applied gets
   * EXECABORT, as in Redis, so that clients do not resend EXEC without its commands.
   */
  private static Step failure(Response response) {
    return RespErrors.reply(
        response instanceof Response.Failed failed && failed.outcome() == Outcome.NOT_APPLIED
            ? "EXECABORT Transaction discarded because of: " + RespErrors.of(failed)
            : RespErrors.of(response));
  }
}
