package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Executes the pending rewrites of one key until none are left. The round reads the entry, applies
 * each rewrite to the result of the previous one, and writes the final value if the entry's version
 * is unchanged. On a conflict it reads and applies them all again. Rewrites that arrive in the
 * meantime start from the value just written, without another read. If all rewrites are increments,
 * the round sends only their sum, as a native edit.
 *
 * <p>One request is in flight at a time, and the thread that delivers its response continues the
 * round. Only {@link #join} may be called concurrently.
 */
final class RewriteRound {
  /** A pending rewrite with its deadline and responder. */
  record Member(Rewrite rewrite, RequestContext context, Responder responder) {}

  /** Errors after which merged rewrites are evaluated one by one, as some may still succeed. */
  private static final Set<ErrorCode> FALLBACK_ERRORS =
      EnumSet.of(ErrorCode.UNSUPPORTED, ErrorCode.CONDITION_FAILED, ErrorCode.TOO_LARGE);

  private final Rewrites rewrites;
  private final Rewrites.Target target;
  private final Queue<Member> waiting = new ConcurrentLinkedQueue<>();

  /** Members whose shared write was too large. Each now runs alone, so that only some fail. */
  private final Queue<Member> isolated = new ArrayDeque<>();

  /** The members that the in-flight request serves. */
  private List<Member> members = new ArrayList<>();

  /** The in-flight request if it is a put or a delete, and otherwise null. */
  private @Nullable Request written;

  /** Whether the in-flight request is a native edit. */
  private boolean edits;

  RewriteRound(Rewrites rewrites, Rewrites.Target target) {
    this.rewrites = rewrites;
    this.target = target;
  }

  Rewrites.Target target() {
    return target;
  }

  /** Returns the client address of the first member that the in-flight request serves. */
  String client() {
    return members.get(0).responder().client();
  }

  /** Returns whether all members that the in-flight request serves hold their replies back. */
  boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    return members.stream().allMatch(member -> member.responder().holdUntil(synced, isRead));
  }

  void join(Member member) {
    waiting.add(member);
  }

  boolean hasWaiting() {
    return !waiting.isEmpty() || !isolated.isEmpty();
  }

  void begin() {
    run(firstRequest());
  }

  /** Continues the round with an asynchronous response. */
  void onResponse(Response response) {
    run(next(response));
  }

  /** Sends requests for as long as the responses are synchronous. */
  private void run(@Nullable Request first) {
    Request request = first;
    while (request != null) {
      RoundResponder answer = new RoundResponder(this);
      try {
        target.node().handle(latest(), request, answer);
      } catch (RuntimeException e) {
        new Arrival(latest(), request, answer).fail(e);
      }
      Response response = answer.pollResponse();
      request = response == null ? null : next(response);
    }
  }

  /** Returns the member context with the latest deadline. */
  private RequestContext latest() {
    RequestContext latest = members.get(0).context();
    for (Member member : members) {
      if (member.context().deadlineNanos() - latest.deadlineNanos() > 0) {
        latest = member.context();
      }
    }
    return latest;
  }

  /** Handles a response and returns the next request, or null if the round is over. */
  private @Nullable Request next(Response response) {
    if (edits) {
      edits = false;
      return edited(response);
    }
    Request write = written;
    written = null;
    if (write == null && response instanceof Response.Found found) {
      return decide(found.entry());
    } else if (write != null && response instanceof Response.ConditionFailed) {
      return read();
    } else if (write != null && !(response instanceof Response.Failed)) {
      Entry entry =
          write instanceof Request.Put put && response instanceof Response.Written now
              ? new Entry(target.key(), put.value(), now.version())
              : null;
      release(members.size(), Response.Done.INSTANCE);
      return rewrites.tryFinish(this) ? null : decide(entry);
    } else if (write instanceof Request.Put
        && response instanceof Response.Failed failed
        && failed.code() == ErrorCode.TOO_LARGE
        && members.size() > 1) {
      isolated.addAll(members);
      members.clear();
      return read();
    }
    release(members.size(), response);
    return rewrites.tryFinish(this) ? null : firstRequest();
  }

  /** Returns the first request for the waiting members: a merged edit or else a read. */
  private Request firstRequest() {
    admit();
    Edit edit = mergedIncrement();
    if (edit == null) {
      return read();
    }
    edits = true;
    return new Request.Update(target.keyspace(), target.key(), edit);
  }

  private @Nullable Request edited(Response response) {
    if (response instanceof Response.Updated updated) {
      long number = updated.number();
      for (int i = members.size() - 1; i >= 0; i--) {
        Rewrite rewrite = members.get(i).rewrite();
        rewrite.applied(number);
        number -= Objects.requireNonNull(rewrite.edit()).delta();
      }
      release(members.size(), Response.Done.INSTANCE);
    } else if (response instanceof Response.Failed failed
        && FALLBACK_ERRORS.contains(failed.code())) {
      return read();
    } else {
      release(members.size(), response);
    }
    return rewrites.tryFinish(this) ? null : firstRequest();
  }

  private Request read() {
    admit();
    return new Request.Get(target.keyspace(), target.key(), ReadOptions.DEFAULT);
  }

  /** Moves the waiting members into the round. */
  private void admit() {
    if (!isolated.isEmpty()) {
      if (members.isEmpty()) {
        members.add(isolated.remove());
      }
      return;
    }
    for (Member member = waiting.poll(); member != null; member = waiting.poll()) {
      members.add(member);
    }
  }

  /** Completes and removes the first {@code count} members. */
  private void release(int count, Response response) {
    List<Member> done = members.subList(0, count);
    members = new ArrayList<>(members.subList(count, members.size()));
    done.forEach(member -> member.responder().answer(response, true));
  }

  private @Nullable Request decide(@Nullable Entry found) {
    members.removeIf(RewriteRound::isLate);
    // Members that joined after the read may share a conditional write, which proves that the read
    // was still current. Without a write they need a new read.
    int before = members.size();
    admit();
    Bytes value = found == null ? null : found.value();
    boolean isChanged = false;
    Expiry expiry = Expiry.KEPT;
    for (Member member : members) {
      Rewrite.Decision next = member.rewrite().decide(value);
      if (next.value() != null || next.deletes()) {
        isChanged = true;
        value = next.value();
      }
      expiry = next.expiry() instanceof Expiry.Kept ? expiry : next.expiry();
    }
    if (!isChanged || (value == null && found == null)) {
      // Changes that cancel each other count only together.
      release(isChanged && before < members.size() ? 0 : before, Response.Done.INSTANCE);
      return members.isEmpty() && rewrites.tryFinish(this) ? null : read();
    }
    if (value == null) {
      Version version = Objects.requireNonNull(found).version();
      written =
          new Request.Delete(target.keyspace(), target.key(), DeleteOptions.ifVersion(version));
      return written;
    }
    if (found == null) {
      boolean stays = expiry instanceof Expiry.Kept;
      return write(value, PutOptions.ifAbsent().expires(stays ? Expiry.NEVER : expiry));
    }
    return write(value, PutOptions.ifVersion(found.version()).expires(expiry));
  }

  private Request write(Bytes value, PutOptions options) {
    Request.Put put = new Request.Put(target.keyspace(), target.key(), value, options);
    written = put;
    return put;
  }

  private static boolean isLate(Member member) {
    boolean late = member.responder().isCancelled();
    if (late) {
      member
          .responder()
          .fail(
              KvException.notApplied(
                  ErrorCode.DEADLINE_EXCEEDED,
                  "the command timed out because other clients kept changing the key"));
    }
    return late;
  }

  /**
   * Returns the sum of the members' increments, or null unless all are increments of the same sign.
   * With mixed signs, an intermediate value could overflow even though the total does not.
   */
  private @Nullable Edit mergedIncrement() {
    long sum = 0;
    for (Member member : members) {
      Edit.Increment increment = member.rewrite().edit();
      if (increment == null) {
        return null;
      }
      long delta = increment.delta();
      long next = sum + delta;
      if ((sum < 0 && (delta > 0 || next >= 0)) || (sum > 0 && (delta < 0 || next < 0))) {
        return null;
      }
      sum = next;
    }
    return new Edit.Increment(sum);
  }
}
