package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A watch on a key range that feeds the matching subscriptions of one connection. It requests more
 * changes only after the earlier ones have been written to the client. The backlog of a slow client
 * thus stays in the store's history, and is lost if that history is truncated.
 *
 * <p>The node calls the {@link Responder} methods from any thread. All other methods run on the
 * connection's event loop.
 */
final class KeyspaceWatch implements Responder {
  /** The key and Redis event name of a change. */
  record Notification(Bytes key, String event) {
    static Notification of(Change change) {
      return new Notification(
          change.key(), change.value().isPresent() ? "set" : change.isExpiry() ? "expired" : "del");
    }
  }

  private final Subscriptions owner;
  private final String keyspace;
  private final KeyRange range;
  private final List<Subscription> listeners = new ArrayList<>();
  private final Queue<Notification> pending = new ArrayDeque<>();
  private Bytes token = WatchToken.NOW.encode();
  private volatile Runnable onReady = () -> {};
  private volatile boolean hasPending;
  private volatile boolean ended;

  KeyspaceWatch(Subscriptions owner, String keyspace, KeyRange range) {
    this.owner = owner;
    this.keyspace = keyspace;
    this.range = range;
  }

  String keyspace() {
    return keyspace;
  }

  /** Returns whether this watch's range contains all of {@code other}. */
  boolean covers(KeyRange other) {
    Bytes from = range.from();
    Bytes to = range.to();
    return (from == null || (other.from() != null && from.compareTo(other.from()) <= 0))
        && (to == null || (other.to() != null && to.compareTo(other.to()) >= 0));
  }

  /** Returns the mutable list of subscriptions that this watch feeds. */
  List<Subscription> listeners() {
    return listeners;
  }

  /** Returns the watch request, whose first response gives the start position. */
  Request.Watch request() {
    return new Request.Watch(keyspace, range, token, false, 0);
  }

  /** Starts streaming changes from the position in the first response. */
  void begin(Response.Changes answer) {
    token = WatchToken.NOW.after(answer).encode();
    owner.stream(request(), this, this::publish);
  }

  /** Cancels the watch. The node notices when it next has a change to deliver. */
  void end() {
    ended = true;
    pending.clear();
  }

  private void publish(List<Change> changes, String reached) {
    if (!changes.isEmpty()) {
      List<Notification> notifications = changes.stream().map(Notification::of).toList();
      hasPending = true;
      owner.execute(() -> take(notifications));
    }
  }

  private void take(List<Notification> notifications) {
    if (!ended) {
      pending.addAll(notifications);
      owner.markReady(this);
    }
  }

  /** Removes and returns the next pending notification, which must exist. */
  Notification next() {
    return pending.remove();
  }

  /** Requests more changes if no notification is pending; returns whether it did. */
  boolean resumeIfDrained() {
    if (!pending.isEmpty()) {
      return false;
    }
    hasPending = false;
    onReady.run();
    return true;
  }

  @Override
  public void answer(Response response, boolean last) {
    throw new IllegalStateException("unexpected response on a watch stream: " + response);
  }

  @Override
  public void fail(KvException failure) {
    if (failure.code() == ErrorCode.HISTORY_GONE || failure.code() == ErrorCode.NOT_FOUND) {
      // Delivery is at most once, as in Redis. A client that fell behind continues from now. If the
      // keyspace was dropped, wait for a new one with the same name.
      Request.Watch now = new Request.Watch(keyspace, range, WatchToken.NOW.encode(), false, 0);
      owner.execute(() -> owner.stream(now, this, this::publish));
    } else {
      owner.execute(() -> owner.fail(this, failure));
    }
  }

  @Override
  public boolean isReady() {
    return !hasPending && !isCancelled();
  }

  @Override
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return ended || owner.isGone();
  }

  @Override
  public String client() {
    return owner.connection().login().client();
  }

  @Override
  public String wire() {
    return owner.connection().wire();
  }

  @Override
  public Identity identity() {
    return owner.connection().login().identity();
  }
}
