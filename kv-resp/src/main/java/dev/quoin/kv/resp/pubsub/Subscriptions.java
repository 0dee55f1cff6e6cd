package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.server.AbandonEvent;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.NewsEvent;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.watch.WatchStream;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * What a connection listens to, and what it is still to be told. For its event loop only, but for
 * {@link #execute} and {@link #isGone}.
 */
public final class Subscriptions {
  /** How many there may be: each change is compared with all of them. */
  static final int MAX = 1_000;

  /** About what one takes beside its name. */
  private static final int OVERHEAD_BYTES = 256;

  private final Channel channel;
  private final ConnectionContext connection;
  private final Platform platform;
  private final Map<Bytes, Subscription> channels = new LinkedHashMap<>();
  private final Map<Bytes, Subscription> patterns = new LinkedHashMap<>();
  private final Map<String, List<KeyspaceWatch>> watches = new LinkedHashMap<>();
  private final Deque<KeyspaceWatch> news = new ArrayDeque<>();
  private long heldBytes;

  public Subscriptions(Channel channel, ConnectionContext connection, Platform platform) {
    this.channel = channel;
    this.connection = connection;
    this.platform = platform;
  }

  ConnectionContext connection() {
    return connection;
  }

  public int count() {
    return channels.size() + patterns.size();
  }

  /** Returns the channels, or the patterns. */
  Map<Bytes, Subscription> named(boolean arePatterns) {
    return arePatterns ? patterns : channels;
  }

  /** Returns what is watched of a keyspace. */
  List<KeyspaceWatch> watches(String keyspace) {
    return watches.getOrDefault(keyspace, List.of());
  }

  /** Returns whether there is room for others; it is taken until {@link #settle}. */
  boolean hasRoom(List<Subscription> more) {
    return connection.holdSubscribed(heldBytes + bytes(more));
  }

  /** Holds as much as what is listened to takes. */
  void settle() {
    heldBytes = bytes(List.copyOf(channels.values())) + bytes(List.copyOf(patterns.values()));
    connection.holdSubscribed(heldBytes);
  }

  private static long bytes(List<Subscription> some) {
    return some.stream().mapToLong(each -> each.name().length() + OVERHEAD_BYTES).sum();
  }

  /** Has subscriptions hear what a watch tells, which may be there already. */
  void listen(KeyspaceWatch watch, List<Subscription> listeners) {
    List<KeyspaceWatch> its = watches.computeIfAbsent(watch.keyspace(), made -> new ArrayList<>());
    if (!its.contains(watch)) {
      its.add(watch);
    }
    watch.listeners().addAll(listeners);
  }

  /** Ends a subscription, if there is one of that name, and the watches that were for it alone. */
  void remove(Bytes name, boolean isPattern) {
    Subscription removed = named(isPattern).remove(name);
    if (removed == null) {
      return;
    }
    for (List<KeyspaceWatch> its : watches.values()) {
      its.removeIf(watch -> watch.listeners().remove(removed) && hasEnded(watch));
    }
    watches.values().removeIf(List::isEmpty);
  }

  /** Removes the named subscriptions, or all if {@code names} is empty, and confirms each. */
  public void unsubscribe(List<Bytes> names, boolean arePatterns, Subscriber session, ByteBuf out) {
    String word = arePatterns ? "punsubscribe" : "unsubscribe";
    List<Bytes> all = List.copyOf(named(arePatterns).keySet());
    for (Bytes name : names.isEmpty() ? all : names) {
      remove(name, arePatterns);
      confirm(word, name, session, out);
    }
    if (names.isEmpty() && all.isEmpty()) {
      confirm(word, null, session, out);
    }
    settle();
  }

  /** Writes the confirmation of a subscribe or unsubscribe, with the current subscription count. */
  void confirm(String word, @Nullable Bytes name, Subscriber session, ByteBuf out) {
    RespWriter.push(out, session, 3);
    RespWriter.bulk(out, word);
    RespWriter.bulkOrNull(out, session, name);
    RespWriter.integer(out, count());
  }

  private boolean hasEnded(KeyspaceWatch watch) {
    if (!watch.listeners().isEmpty()) {
      return false;
    }
    watch.end();
    news.remove(watch);
    return true;
  }

  /** Ends them all. */
  public void end() {
    watches.values().forEach(its -> its.forEach(KeyspaceWatch::end));
    watches.clear();
    news.clear();
    channels.clear();
    patterns.clear();
    settle();
  }

  /** Has the node tell what a request asks for. */
  void stream(Request.Watch request, KeyspaceWatch watch, WatchStream.Teller teller) {
    WatchStream.start(connection.handler(), watch, request, platform, teller);
  }

  /** Runs a task on the event loop of the connection, which then tells what there is to tell. */
  void execute(Runnable task) {
    try {
      channel
          .eventLoop()
          .execute(
              () -> {
                task.run();
                channel.pipeline().fireUserEventTriggered(NewsEvent.INSTANCE);
              });
    } catch (RejectedExecutionException e) {
      // The event loop has ended, and with it this connection: nobody listens any more.
    }
  }

  boolean isGone() {
    return !channel.isActive();
  }

  /** Is told by a watch that it has something to tell. */
  void hasNews(KeyspaceWatch watch) {
    if (!news.contains(watch)) {
      news.add(watch);
    }
  }

  public boolean hasNews() {
    return !news.isEmpty();
  }

  /** Tells of the next change. */
  public void tellNews(Subscriber session, ByteBuf out) {
    KeyspaceWatch watch = news.element();
    KeyspaceWatch.Told told = watch.next();
    String database = session.databaseName(watch.keyspace());
    watch.listeners().forEach(listener -> listener.tell(told, database, session, out));
    if (watch.goOn()) {
      news.remove();
    }
  }

  /** Ends the connection, as it would wait for news that do not come: it is to say so itself. */
  void fail(KeyspaceWatch watch, KvException failure) {
    if (watch.isCancelled()) {
      return;
    }
    channel.pipeline().fireUserEventTriggered(AbandonEvent.INSTANCE);
    ByteBuf lastWords = channel.alloc().buffer();
    RespWriter.error(lastWords, RespErrors.of(Response.Failed.of(failure)));
    connection.close(lastWords);
  }
}
