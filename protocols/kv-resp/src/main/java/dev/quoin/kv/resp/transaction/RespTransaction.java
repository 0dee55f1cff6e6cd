package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.spi.message.Check;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The watched keys and queued commands of a connection. Used only on its event loop. */
public final class RespTransaction {
  /** The estimated memory overhead of a watched key or queued request. */
  private static final int OVERHEAD_BYTES = 128;

  private static final int ARGUMENT_OVERHEAD_BYTES = 32;

  private record Watched(String keyspace, Bytes key) {}

  private final ConnectionContext connection;
  private final Map<Watched, Check> watched = new LinkedHashMap<>();
  private final List<QueuedCommand> queued = new ArrayList<>();
  private long heldBytes;
  private boolean begun;
  private boolean refused;
  private boolean watchFailed;

  public RespTransaction(ConnectionContext connection) {
    this.connection = connection;
  }

  public boolean isBegun() {
    return begun;
  }

  /** Returns whether MULTI or WATCH is in effect. */
  public boolean isActive() {
    return begun || watchFailed || !watched.isEmpty();
  }

  /** Starts a transaction; returns false if one is already open. */
  public boolean begin() {
    boolean begins = !begun;
    begun = true;
    return begins;
  }

  /** Records that a command was rejected, so that EXEC aborts the open transaction, if any. */
  public void refuse() {
    if (begun) {
      refused = true;
      queued.clear();
    }
  }

  public boolean isRefused() {
    return refused;
  }

  /** Queues a command; returns false if it would exceed the memory limit. */
  public boolean add(QueuedCommand command, RespArguments arguments) {
    if (refused) {
      return true;
    }
    long bytes = (long) Math.max(1, command.parts().size()) * OVERHEAD_BYTES;
    for (int i = 1; i < arguments.count(); i++) {
      bytes += arguments.length(i) + ARGUMENT_OVERHEAD_BYTES;
    }
    boolean hasRoom = hold(bytes);
    if (hasRoom) {
      queued.add(command);
    }
    return hasRoom;
  }

  /** Records the version of a newly watched key; returns false if memory is exhausted. */
  public boolean watch(String keyspace, Bytes key, @Nullable Version version) {
    Watched watchedKey = new Watched(keyspace, key);
    if (watched.containsKey(watchedKey)) {
      return true;
    }
    boolean hasRoom = hold(key.length() + OVERHEAD_BYTES);
    if (hasRoom) {
      watched.put(watchedKey, new Check.Unchanged(keyspace, key, version));
    }
    return hasRoom;
  }

  /**
   * Reserves memory for the keys of a running command, in addition to the transaction's, until the
   * next call. Returns false if memory is exhausted.
   */
  public boolean holdRunning(long bytes) {
    // A listener always has room for this much beside the input that the keys were copied from.
    return connection
        .memory()
        .reserveQueued(Math.min(heldBytes + bytes, connection.options().maxFrameBytes()));
  }

  private boolean hold(long more) {
    boolean hasRoom =
        heldBytes + more <= connection.options().maxFrameBytes()
            && connection.memory().reserveQueued(heldBytes + more);
    heldBytes += hasRoom ? more : 0;
    return hasRoom;
  }

  /** Records that a key could not be watched, so that EXEC acts as if the key had changed. */
  public void markWatchFailed() {
    watchFailed = true;
  }

  public boolean isWatchFailed() {
    return watchFailed;
  }

  public List<Check> watched() {
    return List.copyOf(watched.values());
  }

  public List<QueuedCommand> queued() {
    return List.copyOf(queued);
  }

  /** Discards the queued commands and watched keys. */
  public void end() {
    begun = false;
    refused = false;
    watchFailed = false;
    queued.clear();
    watched.clear();
    heldBytes = 0;
    connection.memory().reserveQueued(0);
  }
}
