package dev.quoin.kv.client.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the highest log index that this client has seen in each group. This gives sequential reads
 * the read-your-writes and monotonic-reads guarantees on any replica. Thread-safe.
 *
 * <p>A node reports its log position only if the request carries a read token. A sequential or
 * validated read sends the position that the replica must have reached. Other requests send an
 * empty token, just to learn the position. Plain puts and batches send no token, because the
 * version that they return contains the log index.
 *
 * <p>The positions belong to the history of the client's shard map. If another cluster takes the
 * place of that one, the client notices only after some calls, whose positions it could not record.
 * Its first sequential read of each group then names a history that no cluster has, which a node
 * answers with a linearizable read.
 */
public final class ReadTokens {
  /** The token with no log positions. */
  static final Bytes NOTHING = ReadToken.NOTHING.encode();

  /** A history that is foreign to every cluster. */
  static final long UNKNOWN_HISTORY = Long.MAX_VALUE;

  private final AtomicReference<Positions> current =
      new AtomicReference<>(new Positions(ReadToken.NO_HISTORY, new ConcurrentHashMap<>(), null));
  private volatile Runnable onOtherHistory = () -> {};

  /**
   * The positions in one history.
   *
   * @param complete the groups whose position covers all that the client has seen, or null for all
   */
  private record Positions(long history, Map<Long, Long> seen, @Nullable Set<Long> complete) {
    static Positions unknown(long history) {
      return new Positions(history, new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet());
    }

    void advance(long group, long index) {
      Long known = seen.get(group);
      if (known == null || known < index) {
        seen.merge(group, index, Math::max);
      }
    }

    /** Returns the token for a read of some of {@code targets}, with the relevant positions. */
    Bytes token(Collection<Long> targets, LongPredicate isRelevant) {
      boolean isComplete = complete == null || complete.containsAll(targets);
      Map<Long, Long> token = new HashMap<>(4);
      seen.forEach((group, index) -> {
        // A node returns the positions of a valid token, which must not pass for complete.
        boolean mayReturn = complete == null || !isComplete || complete.contains(group);
        if (mayReturn && isRelevant.test(group)) {
          token.put(group, index);
        }
      });
      if (history != ReadToken.NO_HISTORY) {
        token.put(ReadToken.HISTORY_GROUP, isComplete ? history : UNKNOWN_HISTORY);
      }
      return new ReadToken(token).encode();
    }
  }

  private Positions positions() {
    return Objects.requireNonNull(current.get());
  }

  /** Sets the task that fetches the shard map when a response names another history. */
  public void onOtherHistory(Runnable task) {
    onOtherHistory = task;
  }

  /** Switches to the history of a shard map, and forgets the positions of any other history. */
  public void follow(long history) {
    for (Positions known = positions(); known.history() != history; known = positions()) {
      current.compareAndSet(
          known,
          known.history() == ReadToken.NO_HISTORY
              ? new Positions(history, known.seen(), known.complete())
              : Positions.unknown(history));
    }
  }

  /** Records the log index of a write that was routed by the shard map of {@code history}. */
  public void advance(long history, long group, long index) {
    Positions known = positions();
    if (known.history() == history) {
      known.advance(group, index);
    } else {
      // Either cluster may have applied the write.
      current.compareAndSet(known, Positions.unknown(known.history()));
    }
  }

  /**
   * Returns the token for a request to one group, or null if it needs none.
   *
   * @param mapped the groups in the client's shard map. A later group that it lacks may be a child
   *     of this one, and lets a node detect that it has missed a split
   */
  public @Nullable Bytes of(RequestContext context, Request request, long group, Set<Long> mapped) {
    if (needsPosition(context, request)) {
      return positions()
          .token(
              List.of(group),
              other -> other == group || (other > group && !mapped.contains(other)));
    }
    boolean returnsVersion = request.type() == RequestType.BATCH || request.isPlainPut();
    return returnsVersion ? null : NOTHING;
  }

  /** Returns the token for a request that a node may forward to any of {@code groups}. */
  public Bytes of(Request request, Collection<Long> groups) {
    return isSequential(request) ? positions().token(groups, group -> true) : NOTHING;
  }

  private static boolean isSequential(Request request) {
    return request.consistency() == Consistency.SEQUENTIAL;
  }

  private static boolean needsPosition(RequestContext context, Request request) {
    return isSequential(request) || context.isValidated();
  }

  /** Returns a reply that records a response's read token and forwards the inner response. */
  public Reply unwrapping(RequestContext context, Request request, Reply reply) {
    Positions atStart = positions();
    return new ForwardingReply(reply) {
      @Override
      public void answered(Response response) {
        if (!(response instanceof Response.Seen envelope)) {
          reply.answered(response);
          return;
        }
        ReadToken token;
        try {
          token = ReadToken.decode(envelope.token());
        } catch (KvException e) {
          reply.failed(
              new KvException(
                  ErrorCode.INTERNAL,
                  Outcomes.ifUnknown(request.isWrite()),
                  "the node returned a malformed read token: " + e.getMessage(),
                  e));
          return;
        }
        if (accept(token) && atStart.complete() != null && needsPosition(context, request)) {
          atStart.complete().addAll(token.seen().keySet());
        }
        reply.answered(envelope.response());
      }
    };
  }

  /** Records the positions in a response, unless they belong to another history. */
  private boolean accept(ReadToken token) {
    boolean isNamed = token.history() != ReadToken.NO_HISTORY && token.history() != UNKNOWN_HISTORY;
    if (isNamed && positions().history() == ReadToken.NO_HISTORY) {
      follow(token.history());
    }
    Positions known = positions();
    if (isNamed && token.history() != known.history()) {
      onOtherHistory.run();
      return false;
    }
    token
        .seen()
        .forEach((group, index) -> {
          if (group != ReadToken.HISTORY_GROUP) {
            known.advance(group, index);
          }
        });
    return true;
  }
}
