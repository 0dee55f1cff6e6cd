package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The rewrites of one entry, for as long as there are any. The entry is read; each who waits
 * decides on what the one before him has made of it; the last value is written if the entry is
 * still the one that was read. If it is not, all of them decide again. What was written need not be
 * read for those who came meanwhile. Nothing is read where all want what the node can do itself:
 * that is one request for all.
 *
 * <p>One request is under way at a time, and whoever answers it goes on with the round. So only
 * {@link #join} and {@link #isAwaited} are for any thread.
 */
final class RewriteRound {
  /** Somebody who waits. */
  record Member(Rewrite rewrite, RequestContext context, Responder responder) {}

  /** After these each is to decide for himself: not all of them need to fail. */
  private static final Set<ErrorCode> NOT_EDITED =
      EnumSet.of(ErrorCode.UNSUPPORTED, ErrorCode.CONDITION_FAILED, ErrorCode.TOO_LARGE);

  private final Rewrites rewrites;
  private final Rewrites.Place place;
  private final Queue<Member> waiting = new ConcurrentLinkedQueue<>();

  /** Those for whom the request that is under way was made. */
  private List<Member> members = new ArrayList<>();

  /** That request if it writes, or null if it reads. */
  private Request.@Nullable Put written;

  /** Whether that request has the node make the change itself. */
  private boolean edits;

  RewriteRound(Rewrites rewrites, Rewrites.Place place) {
    this.rewrites = rewrites;
    this.place = place;
  }

  Rewrites.Place place() {
    return place;
  }

  /** Returns from where the first of those comes for whom the request under way was made. */
  String client() {
    return members.get(0).responder().client();
  }

  void join(Member member) {
    waiting.add(member);
  }

  boolean isAwaited() {
    return !waiting.isEmpty();
  }

  void begin() {
    goOn(begun());
  }

  /** Is told an answer that came later than {@link #goOn} could wait for. */
  void answered(Response response) {
    goOn(next(response));
  }

  /** Asks, and again for as long as each answer is there at once. */
  private void goOn(@Nullable Request first) {
    Request request = first;
    while (request != null) {
      RewriteAnswer answer = new RewriteAnswer(this);
      try {
        place.node().handle(latest(), request, answer);
      } catch (RuntimeException e) {
        new Arrival(latest(), request, answer).fail(e);
      }
      Response response = answer.ifThere();
      request = response == null ? null : next(response);
    }
  }

  /** Returns the context of the member who has most of his time left. */
  private RequestContext latest() {
    RequestContext latest = members.get(0).context();
    for (Member member : members) {
      if (member.context().deadlineNanos() - latest.deadlineNanos() > 0) {
        latest = member.context();
      }
    }
    return latest;
  }

  /** Returns what is to be asked after an answer, or null if nobody waits any more. */
  private @Nullable Request next(Response response) {
    if (edits) {
      edits = false;
      return edited(response);
    }
    Request.Put put = written;
    written = null;
    if (put == null && response instanceof Response.Found found) {
      return decide(found.entry());
    } else if (put != null && response instanceof Response.ConditionFailed) {
      return read();
    } else if (put != null && response instanceof Response.Written now) {
      release(members.size(), Response.Done.INSTANCE);
      return rewrites.isOver(this)
          ? null
          : decide(new Entry(place.key(), put.value(), now.version()));
    } else if (put != null
        && put.options().expiry() instanceof Expiry.Kept
        && response instanceof Response.Failed failed
        && failed.code() == ErrorCode.UNSUPPORTED) {
      // Where not all nodes know of expiry there is none to keep.
      return write(put.value(), put.options().expires(Expiry.NEVER));
    }
    release(members.size(), response);
    return rewrites.isOver(this) ? null : begun();
  }

  /** Returns the request that a round begins with. */
  private Request begun() {
    admit();
    Edit edit = MergedEdit.of(members.stream().map(member -> member.rewrite().edit()).toList());
    if (edit == null) {
      return read();
    }
    edits = true;
    return new Request.Update(place.keyspace(), place.key(), edit);
  }

  private @Nullable Request edited(Response response) {
    if (response instanceof Response.Updated updated) {
      long number = updated.number();
      for (int i = members.size() - 1; i >= 0; i--) {
        Rewrite rewrite = members.get(i).rewrite();
        rewrite.made(number);
        number -= MergedEdit.share(rewrite.edit());
      }
      release(members.size(), Response.Done.INSTANCE);
    } else if (response instanceof Response.Failed failed && NOT_EDITED.contains(failed.code())) {
      return read();
    } else {
      release(members.size(), response);
    }
    return rewrites.isOver(this) ? null : begun();
  }

  private Request read() {
    admit();
    return new Request.Get(place.keyspace(), place.key(), ReadOptions.DEFAULT);
  }

  private void admit() {
    for (Member member = waiting.poll(); member != null; member = waiting.poll()) {
      members.add(member);
    }
  }

  /** Tells the first of the members how it ended. */
  private void release(int count, Response response) {
    List<Member> done = members.subList(0, count);
    members = new ArrayList<>(members.subList(count, members.size()));
    done.forEach(member -> member.responder().answer(response, true));
  }

  private @Nullable Request decide(@Nullable Entry found) {
    members.removeIf(RewriteRound::isLate);
    // Who came after the entry was read may take part in a write, which shows that it still holds.
    int before = members.size();
    admit();
    Bytes value = null;
    Expiry expiry = Expiry.KEPT;
    for (Member member : members) {
      Bytes current = value == null && found != null ? found.value() : value;
      Rewrite.Decision next = member.rewrite().decide(current);
      value = next.value() == null ? value : next.value();
      expiry = next.expiry() instanceof Expiry.Kept ? expiry : next.expiry();
    }
    if (value == null) {
      release(before, Response.Done.INSTANCE);
      return members.isEmpty() && rewrites.isOver(this) ? null : read();
    }
    if (found == null) {
      boolean stays = expiry instanceof Expiry.Kept;
      return write(value, PutOptions.ifAbsent().expires(stays ? Expiry.NEVER : expiry));
    }
    return write(value, PutOptions.ifVersion(found.version()).expires(expiry));
  }

  private Request write(Bytes value, PutOptions options) {
    Request.Put put = new Request.Put(place.keyspace(), place.key(), value, options);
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
                  "the key was changed by others until the time of the command was up"));
    }
    return late;
  }
}
