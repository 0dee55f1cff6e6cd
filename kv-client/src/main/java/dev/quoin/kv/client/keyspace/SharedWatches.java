package dev.quoin.kv.client.keyspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets watches of the same range share their long polls, so that each change crosses the network
 * only once. A response serves every watch whose token lies within the positions that it covers.
 * Any other watch polls separately, so a slow watch never delays the rest.
 */
public final class SharedWatches implements Interceptor {
  /** How long the next poll waits for each watch of the previous poll to rejoin. */
  private static final long REJOIN_NANOS = 100_000;

  private static final int MAX_REJOIN_MILLIS = 20;

  private record Topic(String keyspace, KeyRange range, boolean previous, boolean withExpiries) {}

  private final Interceptor next;
  private final Platform platform;

  /** The pending and in-flight polls, oldest first. The same lock guards their members. */
  @GuardedBy("this")
  private final Map<Topic, List<Poll>> polls = new HashMap<>();

  public SharedWatches(Interceptor next, Platform platform) {
    this.next = next;
    this.platform = platform;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (!(request instanceof Request.Watch watch)
        || watch.waitMillis() <= MAX_REJOIN_MILLIS
        || watch.token().isEmpty()) {
      return next.call(context, request, reply);
    }
    WatchToken token;
    try {
      token = WatchToken.decode(watch.token());
    } catch (KvException e) {
      reply.failed(e);
      return Pending.ENDED;
    }
    Member member = new Member(context, watch, token, reply);
    join(member, member::isAtOrAfter);
    return member;
  }

  private void join(Member member, Predicate<WatchToken> mayBeginAt) {
    int stage = member.nextStage();
    Optional<Poll> shared;
    Poll poll;
    synchronized (this) {
      shared =
          polls.getOrDefault(member.topic, List.of()).stream()
              .filter(each -> each.endsInTimeFor(member) && mayBeginAt.test(each.from))
              .findFirst();
      poll = shared.orElseGet(() -> open(member.topic, member.token));
      poll.members.add(member);
    }
    member.attach(stage, () -> poll.leave(member));
    if (shared.isEmpty()) {
      poll.send();
    }
  }

  private synchronized Poll open(Topic topic, WatchToken from) {
    Poll poll = new Poll(topic, from);
    polls.computeIfAbsent(topic, none -> new ArrayList<>()).add(poll);
    return poll;
  }

  /** Closes a poll to new members and returns its current ones. */
  private synchronized List<Member> close(Poll poll) {
    polls.computeIfPresent(
        poll.topic, (topic, all) -> all.remove(poll) && all.isEmpty() ? null : all);
    List<Member> members = List.copyOf(poll.members);
    poll.members.clear();
    return members;
  }

  /** The request of one watch. */
  private final class Member extends StagedCall {
    final RequestContext context;
    final Topic topic;
    final WatchToken token;
    final Reply reply;
    final long waitsUntilNanos;

    Member(RequestContext context, Request.Watch request, WatchToken token, Reply reply) {
      this.context = context;
      this.topic =
          new Topic(
              request.keyspace(), request.range(), request.previous(), request.withExpiries());
      this.token = token;
      this.reply = reply;
      this.waitsUntilNanos =
          platform.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
    }

    boolean isAtOrAfter(WatchToken from) {
      Map<Long, Long> positions = from.positions().seen();
      for (Map.Entry<Long, Long> each : positions.entrySet()) {
        if (each.getValue() > token.positions().index(each.getKey())) {
          return false;
        }
      }
      return token.keyspace() == from.keyspace()
          && token.positions().history() == from.positions().history()
          && token.positions().seen().size() == positions.size();
    }

    /**
     * Delivers the changes after this watch's token from a response that starts earlier. Polls
     * again if the response was cut off before the token.
     */
    void deliver(Response.Changes response) {
      List<Part> newParts = new ArrayList<>();
      for (Part part : response.parts()) {
        long seen = token.positions().index(part.group());
        if (part.position() < seen && mayBeTruncated(part)) {
          pollAgain();
          return;
        }
        boolean isAllNew = part.changes().isEmpty() || part.changes().get(0).position() > seen;
        newParts.add(
            isAllNew
                ? part
                : new Part(
                    part.group(),
                    Math.max(seen, part.position()),
                    part.changes().stream().filter(change -> change.position() > seen).toList()));
      }
      reply.answered(response.with(newParts));
    }

    /**
     * Returns whether a part may be cut off. A full part ends at its last change, and any other
     * ends at the replica's position.
     */
    private static boolean mayBeTruncated(Part part) {
      return !part.changes().isEmpty() && part.changes().getLast().position() == part.position();
    }

    void pollAgain() {
      join(this, token::equals);
    }
  }

  /** One long poll sent to a node on behalf of its members. */
  private final class Poll extends StagedCall implements Reply {
    final Topic topic;
    final WatchToken from;
    final Set<Member> members = new LinkedHashSet<>();

    /** The member whose wait time and deadline the poll uses, or null until the poll is sent. */
    private @Nullable Member sender;

    Poll(Topic topic, WatchToken from) {
      this.topic = topic;
      this.from = from;
    }

    boolean endsInTimeFor(Member member) {
      return sender == null
          || (sender.waitsUntilNanos - member.waitsUntilNanos <= 0
              && sender.context.deadlineNanos() - member.context.deadlineNanos() <= 0);
    }

    void send() {
      long now = platform.clock().nanos();
      Member first;
      synchronized (SharedWatches.this) {
        if (members.isEmpty()) {
          close(this);
          return;
        }
        first =
            Collections.min(
                members, Comparator.comparingLong(member -> member.waitsUntilNanos - now));
        sender = first;
      }
      // Rounded up, or the watch would poll in a tight loop during its last millisecond.
      int wait =
          (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(first.waitsUntilNanos - now + 999_999));
      attach(
          nextStage(),
          next.call(
              first.context,
              new Request.Watch(
                  topic.keyspace(),
                  topic.range(),
                  from.encode(),
                  topic.previous(),
                  wait,
                  topic.withExpiries()),
              this));
    }

    void leave(Member member) {
      boolean wasLast;
      synchronized (SharedWatches.this) {
        if (!members.remove(member)) {
          return;
        }
        wasLast = members.isEmpty();
        if (wasLast) {
          close(this);
        }
      }
      if (wasLast) {
        cancel();
      }
      member.reply.failed(
          KvException.notApplied(
              ErrorCode.CANCELLED, "the watch was cancelled while waiting for changes"));
    }

    @Override
    public void answered(Response response) {
      List<Member> all = close(this);
      if (all.size() > 1 && response instanceof Response.Changes changes) {
        long delay =
            Math.min(all.size() * REJOIN_NANOS, TimeUnit.MILLISECONDS.toNanos(MAX_REJOIN_MILLIS));
        platform
            .scheduler()
            .schedule(open(topic, from.after(changes))::send, Duration.ofNanos(delay));
      }
      for (Member member : all) {
        if (response instanceof Response.Changes changes && !member.token.equals(from)) {
          member.deliver(changes);
        } else {
          member.reply.answered(response);
        }
      }
    }

    /**
     * Fails the members whose token is the poll's. Members with a later token poll again, because
     * the history that they need may still exist.
     */
    @Override
    public void failed(KvException failure) {
      for (Member member : close(this)) {
        if (member.token.equals(from)) {
          member.reply.failed(failure);
        } else {
          member.pollAgain();
        }
      }
    }
  }
}
