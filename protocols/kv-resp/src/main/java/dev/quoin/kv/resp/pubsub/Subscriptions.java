package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.watch.WatchStream;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.ConnectionEvent;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions and pending notifications of a connection. Except for {@link #execute} and
 * {@link #isGone}, methods must be called on its event loop.
 */
public final class Subscriptions {
  /** The maximum number of subscriptions, each of which may be matched against every change. */
  static final int MAX = 1_000;

  /** The estimated memory use of a subscription, excluding its name. */
  private static final int OVERHEAD_BYTES = 256;

  private final Channel channel;
  private final ConnectionContext connection;
  private final Platform platform;
  private final Map<Bytes, Subscription> channels = new LinkedHashMap<>();
  private final Map<Bytes, Subscription> patterns = new LinkedHashMap<>();
  private final Map<String, List<KeyspaceWatch>> watches = new LinkedHashMap<>();
  private final Deque<KeyspaceWatch> readyWatches = new ArrayDeque<>();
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

  /** Returns the pattern subscriptions or the channel subscriptions, by name. */
  Map<Bytes, Subscription> named(boolean arePatterns) {
    return arePatterns ? patterns : channels;
  }

  /** Returns the active watches on a keyspace. */
  List<KeyspaceWatch> watches(String keyspace) {
    return watches.getOrDefault(keyspace, List.of());
  }

  /** Reserves memory until {@link #updateReservation}; returns false if it is not available. */
  boolean tryReserve(List<Subscription> more) {
    return connection.memory().reserveSubscriptions(heldBytes + bytes(more));
  }

  /** Sets the memory reservation to the size of the current subscriptions. */
  void updateReservation() {
    heldBytes = bytes(channels.values()) + bytes(patterns.values());
    connection.memory().reserveSubscriptions(heldBytes);
  }

  private static long bytes(Collection<Subscription> subscriptions) {
    return subscriptions.stream().mapToLong(each -> each.name().length() + OVERHEAD_BYTES).sum();
  }

  /** Attaches subscriptions to a watch, and registers the watch if it is new. */
  void listen(KeyspaceWatch watch, List<Subscription> listeners) {
    List<KeyspaceWatch> keyspaceWatches =
        watches.computeIfAbsent(watch.keyspace(), _ -> new ArrayList<>());
    if (!keyspaceWatches.contains(watch)) {
      keyspaceWatches.add(watch);
    }
    watch.listeners().addAll(listeners);
  }

  /** Removes a subscription if it exists, and cancels the watches that only it used. */
  void remove(Bytes name, boolean isPattern) {
    Subscription removed = named(isPattern).remove(name);
    if (removed == null) {
      return;
    }
    for (List<KeyspaceWatch> keyspaceWatches : watches.values()) {
      keyspaceWatches.removeIf(watch -> watch.listeners().remove(removed) && hasEnded(watch));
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
    updateReservation();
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
    readyWatches.remove(watch);
    return true;
  }

  /** Removes all subscriptions. */
  public void end() {
    watches.values().forEach(keyspaceWatches -> keyspaceWatches.forEach(KeyspaceWatch::end));
    watches.clear();
    readyWatches.clear();
    channels.clear();
    patterns.clear();
    updateReservation();
  }

  /** Starts streaming the changes for a watch request. */
  void stream(Request.Watch request, KeyspaceWatch watch, BiConsumer<List<Change>, String> sink) {
    WatchStream.start(connection.handler(), watch, request, platform, sink);
  }

  /** Runs a task on the connection's event loop, then writes any pending notifications. */
  void execute(Runnable task) {
    try {
      channel
          .eventLoop()
          .execute(() -> {
            task.run();
            channel.pipeline().fireUserEventTriggered(ConnectionEvent.PUSH);
          });
    } catch (RejectedExecutionException e) {
      // The event loop has shut down, so the connection is already closed.
    }
  }

  boolean isGone() {
    return !channel.isActive();
  }

  /** Records that a watch has pending notifications. */
  void markReady(KeyspaceWatch watch) {
    if (!readyWatches.contains(watch)) {
      readyWatches.add(watch);
    }
  }

  public boolean hasPush() {
    return !readyWatches.isEmpty();
  }

  /** Writes the messages for the next pending change. */
  public void writePush(Subscriber session, ByteBuf out) {
    KeyspaceWatch watch = readyWatches.element();
    KeyspaceWatch.Notification notification = watch.next();
    String database = session.databaseName(watch.keyspace());
    watch.listeners().forEach(listener -> listener.publish(notification, database, session, out));
    if (watch.resumeIfDrained()) {
      readyWatches.remove();
    }
  }

  /**
   * Sends an error and closes the connection after a watch has failed. Otherwise the client would
   * wait for notifications that never come.
   */
  void fail(KeyspaceWatch watch, KvException failure) {
    if (watch.isCancelled()) {
      return;
    }
    channel.pipeline().fireUserEventTriggered(ConnectionEvent.FORCE_CLOSE);
    ByteBuf finalMessage = channel.alloc().buffer();
    RespWriter.error(finalMessage, RespErrors.of(failure));
    connection.close(finalMessage);
  }
}
