package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.watch.WatchToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * What happens in a range of a keyspace, for those subscriptions of a connection that it concerns.
 * More is asked for only when the peer has been sent all before it: what he is too slow for stays
 * in the history of the store, and is lost to him when it is not kept there any more.
 *
 * <p>The node calls it on any thread; all else is for the event loop of the connection.
 */
final class KeyspaceWatch implements Responder {
  /** A change, without its value. */
  record Told(Bytes key, String event) {
    static Told of(Change change) {
      return new Told(
          change.key(), change.value().isPresent() ? "set" : change.isExpiry() ? "expired" : "del");
    }
  }

  private final Subscriptions owner;
  private final String keyspace;
  private final KeyRange range;
  private final List<Subscription> listeners = new ArrayList<>();
  private final Queue<Told> untold = new ArrayDeque<>();
  private Bytes token = WatchToken.NOW.encode();
  private volatile Runnable onReady = () -> {};
  private volatile boolean isTelling;
  private volatile boolean ended;

  KeyspaceWatch(Subscriptions owner, String keyspace, KeyRange range) {
    this.owner = owner;
    this.keyspace = keyspace;
    this.range = range;
  }

  String keyspace() {
    return keyspace;
  }

  /** Returns whether everything in another range is seen here. */
  boolean covers(KeyRange other) {
    Bytes from = range.from();
    Bytes to = range.to();
    return (from == null || (other.from() != null && from.compareTo(other.from()) <= 0))
        && (to == null || (other.to() != null && to.compareTo(other.to()) >= 0));
  }

  /** Those who hear what is told here. */
  List<Subscription> listeners() {
    return listeners;
  }

  /** Returns the request that says from where on, and whether that is allowed. */
  Request.Watch request() {
    return new Request.Watch(keyspace, range, token, false, 0);
  }

  /** Begins where the answer to that was. */
  void begin(Response.Changes answer) {
    token = WatchToken.NOW.after(answer).encode();
    owner.stream(request(), this, this::tell);
  }

  /** Ends it: the node notices when it has something to tell. */
  void end() {
    ended = true;
    untold.clear();
  }

  private void tell(List<Change> changes, String reached) {
    if (!changes.isEmpty()) {
      List<Told> told = changes.stream().map(Told::of).toList();
      isTelling = true;
      owner.execute(() -> take(told));
    }
  }

  private void take(List<Told> told) {
    if (!ended) {
      untold.addAll(told);
      owner.hasNews(this);
    }
  }

  /** Returns the next change that nobody was told of, of which there is one. */
  Told next() {
    return untold.remove();
  }

  /** Goes on if all was told; returns whether it was. */
  boolean goOn() {
    if (!untold.isEmpty()) {
      return false;
    }
    isTelling = false;
    onReady.run();
    return true;
  }

  @Override
  public void answer(Response response, boolean last) {
    throw new IllegalStateException("changes are told and not answered: " + response);
  }

  @Override
  public void fail(KvException failure) {
    if (failure.code() == ErrorCode.HISTORY_GONE || failure.code() == ErrorCode.NOT_FOUND) {
      // As Redis, which tells once or never: whoever was too slow goes on from now, and whose
      // keyspace was dropped waits for another one of its name.
      Request.Watch now = new Request.Watch(keyspace, range, WatchToken.NOW.encode(), false, 0);
      owner.execute(() -> owner.stream(now, this, this::tell));
    } else {
      owner.execute(() -> owner.fail(this, failure));
    }
  }

  @Override
  public boolean isReady() {
    return !isTelling && !isCancelled();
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
    return owner.connection().client();
  }

  @Override
  public String wire() {
    return owner.connection().wire();
  }

  @Override
  public Identity identity() {
    return owner.connection().identity();
  }
}
