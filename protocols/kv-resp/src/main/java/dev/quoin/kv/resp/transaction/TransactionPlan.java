package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.ExpiryRead;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute the commands between MULTI and EXEC as a {@link Request.Transact}.
 *
 * <p>A {@link Rewrite}, such as HSET, needs the current value, and SET NX and TTL also depend on
 * the current entry. The plan reads those keys first, follows each through the queued commands, and
 * requires the keys to be unchanged at commit. If one has changed, a new plan starts over. If the
 * commands only read, that plan uses a single get or a snapshot, which no writer can disturb.
 *
 * <p>Such reads make the clients of a busy key conflict, so the commit itself returns the TTL of a
 * key that it writes, as in a rate limiter's INCR and PTTL. Used only on the connection's event
 * loop.
 */
public final class TransactionPlan {
  /** A few bytes of commands can each put another copy of a large hash. */
  private static final int MAX_REWRITTEN_BYTES = (int) Share.REDIS_TRANSACTION.ofHeap();

  /** Likewise, they can each return another copy of a value that was read only once. */
  private static final int MAX_REPLY_BYTES = MAX_REWRITTEN_BYTES;

  /** Ends the snapshot of a command that has timed out or lost its connection. */
  private static final long SNAPSHOT_MILLIS = TextConnection.REQUEST_TIMEOUT.toMillis();

  private final String keyspace;
  private final List<Check> watched;
  private final List<QueuedCommand> queued;
  private final Clock clock;
  private final RespVersion session;

  /** Whether the node has refused a commit that reads, so that this plan reads every key first. */
  private final boolean readsFirst;

  /** The keys whose expiry the commit returns if a command asks for it. */
  private final Set<Bytes> written = new HashSet<>();

  /** The state of each key that was read, after the parts so far. */
  private final Map<Bytes, KeyState> states = new HashMap<>();

  /** The watched keys, followed by those that were read. */
  private final List<Check> checks;

  /**
   * The index of a key's last part, if that is the put of a rewrite, which the next one replaces.
   */
  private final Map<Bytes, Integer> replaceable = new HashMap<>();

  private final List<Request> parts = new ArrayList<>();

  private final KnownReads reads = new KnownReads();

  /** For each command, where the responses to its parts come from. */
  private final List<List<KnownReads.Source>> sources = new ArrayList<>();

  /** The size of the values that the rewrites put. */
  private long rewrittenBytes;

  /** The open snapshot from which the keys are read, if any. */
  private @Nullable Bytes snapshot;

  public TransactionPlan(
      String keyspace,
      List<Check> watched,
      List<QueuedCommand> queued,
      Clock clock,
      RespVersion session) {
    this(keyspace, watched, queued, clock, session, false);
  }

  private TransactionPlan(
      String keyspace,
      List<Check> watched,
      List<QueuedCommand> queued,
      Clock clock,
      RespVersion session,
      boolean readsFirst) {
    this.keyspace = keyspace;
    this.watched = watched;
    this.checks = new ArrayList<>(watched);
    this.queued = queued;
    this.clock = clock;
    this.session = session;
    this.readsFirst = readsFirst;
    if (!readsFirst) {
      queuedParts().filter(Request::isWrite).forEach(part -> written.add(key(part)));
    }
  }

  private TransactionPlan next(boolean nextReadsFirst) {
    return new TransactionPlan(keyspace, watched, queued, clock, session, nextReadsFirst);
  }

  private Stream<Request> queuedParts() {
    return queued.stream().flatMap(command -> command.parts().stream());
  }

  /** Returns the first step, which leads to the reply to EXEC. */
  public Step start() {
    return read(keysToEvaluate());
  }

  /** Like {@link #start}, after another plan has met a conflict. */
  private Step startOver() {
    if (!queued.stream().allMatch(QueuedCommand::isReadOnly)) {
      return start();
    }
    Set<Bytes> keys = keysToEvaluate();
    queuedParts().forEach(part -> keys.add(key(part)));
    return keys.size() == 1 ? readSingleKey(keys.iterator().next()) : readInSnapshot(keys);
  }

  /**
   * A local replica returns the expiry with the value, which spares writers the snapshot's pause.
   */
  private Step readSingleKey(Bytes key) {
    return RespCall.exclusive(
        new Request.Get(keyspace, key, ReadOptions.DEFAULT),
        Response.class,
        (response, out) -> {
          if (!(response instanceof Response.Found found)) {
            return failure(response);
          }
          Entry entry = found.entry();
          if (entry == null) {
            states.put(key, KeyState.ABSENT);
          } else if (found.expiresAtMillis() == Response.Found.UNKNOWN_EXPIRY) {
            return readInSnapshot(Set.of(key));
          } else {
            Response.Lifetime lifetime = new Response.Lifetime(true, found.expiresAtMillis());
            states.put(key, new KeyState(entry.value(), KeyState.NEVER).with(lifetime));
          }
          reads.set(key, state(key).value());
          return commit();
        });
  }

  private Step readInSnapshot(Set<Bytes> keys) {
    List<Request.OpenSnapshot.Part> ranges =
        keys.stream()
            .map(key ->
                new Request.OpenSnapshot.Part(keyspace, KeyRange.of(key, KeyRange.after(key))))
            .toList();
    return RespCall.exclusive(
        new Request.OpenSnapshot(ranges, SNAPSHOT_MILLIS),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.SnapshotOpened opened) {
            snapshot = opened.snapshot();
            return read(keys);
          }
          // Too many snapshots may be open. Any other cause fails the plain attempt too.
          return start();
        });
  }

  private Request inSnapshot(Request read) {
    return snapshot == null ? read : new Request.ReadSnapshot(snapshot, read);
  }

  /** Closes the snapshot, if any, before the next step. If that fails, its lifetime ends it. */
  private Step afterReads(Step next) {
    return snapshot == null
        ? next
        : RespCall.exclusive(
            new Request.CloseSnapshot(snapshot), Response.class, (response, out) -> next);
  }

  private Set<Bytes> keysToEvaluate() {
    Set<Bytes> keys = new LinkedHashSet<>();
    for (QueuedCommand command : queued) {
      if (command.rewrite() != null) {
        keys.add(key(command.rewrite().request()));
      } else if (command.evaluated() != null && !isAnsweredByCommit(command.evaluated())) {
        keys.add(key(command.evaluated()));
      }
    }
    if (readsFirst) {
      queuedParts().filter(part -> !part.isWrite()).forEach(get -> keys.add(key(get)));
    }
    return keys;
  }

  private boolean isAnsweredByCommit(Request evaluated) {
    return evaluated instanceof Request.GetExpiry && written.contains(key(evaluated));
  }

  private Step read(Set<Bytes> keys) {
    if (keys.isEmpty()) {
      return commit();
    }
    return new ValidatedRead(
        inSnapshot(new Request.GetAll(keyspace, List.copyOf(keys), ReadOptions.DEFAULT)),
        (response, out) ->
            response instanceof Response.Entries found
                ? follow(keys, found.entries())
                : afterReads(failure(response)));
  }

  /** A read that need not see one instant, because the commit checks its versions. */
  private record ValidatedRead(Request request, RespCall.Then<Response> then) implements Step.Call {
    @Override
    public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      node.handle(context.withValidated(true), request, responder);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      return then.onResponse(response, out);
    }
  }

  private static Bytes key(Request request) {
    return Objects.requireNonNull(request.key());
  }

  private Step follow(Set<Bytes> keys, List<Entry> found) {
    Map<Bytes, Entry> entries = new HashMap<>();
    found.forEach(entry -> entries.put(entry.key(), entry));
    for (Bytes key : keys) {
      Entry entry = entries.get(key);
      states.put(key, new KeyState(entry == null ? null : entry.value(), KeyState.NEVER));
      reads.set(key, state(key).value());
      if (snapshot == null) {
        checks.add(new Check.Unchanged(keyspace, key, entry == null ? null : entry.version()));
      }
    }
    Set<Bytes> timed = new LinkedHashSet<>();
    for (QueuedCommand command : queued) {
      Request request = command.evaluated();
      if (request instanceof Request.GetExpiry && !isAnsweredByCommit(request)) {
        timed.add(key(request));
      }
    }
    queuedParts().filter(TransactionPlan::dependsOnExpiry).forEach(part -> timed.add(key(part)));
    timed.retainAll(entries.keySet());
    return readExpiries(timed.iterator());
  }

  private static boolean dependsOnExpiry(Request part) {
    return part instanceof Request.Update update
        && update.edit() instanceof Edit.Expire expire
        && expire.when() != Edit.When.ALWAYS;
  }

  /** The checks cover these later reads too, because a new expiry gives an entry a new version. */
  private Step readExpiries(Iterator<Bytes> keys) {
    if (!keys.hasNext()) {
      return afterReads(commit());
    }
    Bytes key = keys.next();
    return RespCall.exclusive(
        inSnapshot(new Request.GetExpiry(keyspace, key, ReadOptions.DEFAULT)),
        Response.class,
        (response, out) -> {
          if (!(response instanceof Response.Lifetime lifetime)) {
            return afterReads(failure(response));
          }
          states.put(key, state(key).with(lifetime));
          return readExpiries(keys);
        });
  }

  private KeyState state(Bytes key) {
    return Objects.requireNonNull(states.get(key));
  }

  private Step commit() {
    for (QueuedCommand command : queued) {
      List<KnownReads.Source> own = new ArrayList<>();
      sources.add(own);
      command.parts().forEach(part -> own.add(add(part)));
      if (command.rewrite() != null) {
        apply(command.rewrite());
      } else if (command.evaluated() != null) {
        own.add(evaluate(command.evaluated()));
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
            return isRefusedForItsReads(response) ? next(true).start() : failure(response);
          } else if (done.failedCheck() >= watched.size()) {
            return next(readsFirst).startOver();
          } else if (done.failedCheck() == Response.Transacted.SUCCEEDED) {
            reply(done.responses(), out);
          } else {
            RespWriter.nullArray(out, session);
          }
          return null;
        });
  }

  /** A commit may read only a limited number of bytes. */
  private boolean isRefusedForItsReads(Response response) {
    return !readsFirst
        && response instanceof Response.Failed failed
        && failed.outcome() == Outcome.NOT_APPLIED
        && failed.code() == ErrorCode.TOO_LARGE;
  }

  /** Returns the response that the node would give to SET NX or TTL, and adds the part, if any. */
  private KnownReads.Source evaluate(Request request) {
    Bytes key = key(request);
    if (isAnsweredByCommit(request)) {
      KnownReads.Source read = add(new Request.Update(keyspace, key, ExpiryRead.EDIT));
      return responses -> ExpiryRead.lifetime((Response.Updated) read.from(responses));
    }
    KeyState state = state(key);
    if (!(request instanceof Request.Put put)) {
      return responses -> state.lifetime();
    } else if (state.value() != null) {
      return responses -> new Response.ConditionFailed(QueuedCommand.WRITTEN.version());
    }
    add(
        new Request.Put(
            keyspace, key, put.value(), PutOptions.ALWAYS.expires(put.options().expiry())));
    return responses -> QueuedCommand.WRITTEN;
  }

  private void apply(Rewrite rewrite) {
    Bytes key = key(rewrite.request());
    Rewrite.Decision decision = rewrite.decide(state(key).value());
    if (decision.deletes()) {
      add(new Request.Delete(keyspace, key, DeleteOptions.ALWAYS));
    } else if (decision.value() != null) {
      rewrittenBytes += decision.value().length();
      Integer last = replaceable.get(key);
      if (last != null
          && state(key).value() != null
          && decision.expiry() instanceof Expiry.Kept
          && parts.get(last) instanceof Request.Put earlier) {
        rewrittenBytes -= earlier.value().length();
        parts.set(last, new Request.Put(keyspace, key, decision.value(), earlier.options()));
        reads.follow(parts.get(last), responses -> responses.get(last));
        states.put(key, new KeyState(decision.value(), state(key).expiresAtMillis()));
      } else {
        add(
            new Request.Put(
                keyspace, key, decision.value(), PutOptions.ALWAYS.expires(decision.expiry())));
        replaceable.put(key, parts.size() - 1);
      }
    }
  }

  private KnownReads.Source add(Request part) {
    Bytes key = key(part);
    KnownReads.Source known = part.isWrite() ? null : reads.find(key);
    if (known != null) {
      return known;
    }
    int index = parts.size();
    KnownReads.Source response = responses -> responses.get(index);
    reads.follow(part, response);
    parts.add(part);
    replaceable.remove(key);
    states.computeIfPresent(key, (same, state) -> state.after(part, clock.wallMillis()));
    return response;
  }

  private void reply(List<Response> responses, ByteBuf out) {
    int start = out.writerIndex();
    RespWriter.array(out, queued.size());
    for (int i = 0; i < queued.size(); i++) {
      QueuedCommand command = queued.get(i);
      List<Response> own = sources.get(i).stream().map(source -> source.from(responses)).toList();
      long readBytes = command.isReadOnly() ? QueuedCommand.valueBytes(own) : 0;
      if (readBytes > 0 && out.writerIndex() - start + readBytes > MAX_REPLY_BYTES) {
        RespWriter.error(
            out,
            "ERR the reply to EXEC would exceed %s bytes; read fewer values at a time"
                .formatted(MAX_REPLY_BYTES));
      } else {
        command.reply().write(own, out);
      }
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
