package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.spi.message.Check;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a connection watches, and what it has queued since MULTI. For its event loop only. */
public final class RespTransaction {
  /** About what a key takes that is watched, or a request that is queued, beside its bytes. */
  private static final int OVERHEAD_BYTES = 128;

  private record Watched(String keyspace, Bytes key) {}

  private final ConnectionContext connection;
  private final Map<Watched, Check> watched = new LinkedHashMap<>();
  private final List<QueuedCommand> queued = new ArrayList<>();
  private long heldBytes;
  private boolean begun;
  private boolean refused;
  private boolean lost;

  public RespTransaction(ConnectionContext connection) {
    this.connection = connection;
  }

  public boolean isBegun() {
    return begun;
  }

  /** Returns whether it begins: false if it has begun before. */
  public boolean begin() {
    boolean begins = !begun;
    begun = true;
    return begins;
  }

  /** Says that a command was refused: if a transaction has begun, nothing of it will be done. */
  public void refuse() {
    if (begun) {
      refused = true;
      queued.clear();
    }
  }

  public boolean isRefused() {
    return refused;
  }

  /** Adds a command; false if there is no room for it. */
  public boolean add(QueuedCommand command) {
    if (refused) {
      return true;
    }
    boolean hasRoom =
        hold(command.parts().stream().mapToLong(part -> part.bytes() + OVERHEAD_BYTES).sum());
    if (hasRoom) {
      queued.add(command);
    }
    return hasRoom;
  }

  /** Remembers how an entry is, unless that is known from before; false if there is no room. */
  public boolean watch(String keyspace, Bytes key, @Nullable Version version) {
    Watched place = new Watched(keyspace, key);
    if (watched.containsKey(place)) {
      return true;
    }
    boolean hasRoom = hold(key.length() + OVERHEAD_BYTES);
    if (hasRoom) {
      watched.put(place, new Check.Unchanged(keyspace, key, version));
    }
    return hasRoom;
  }

  private boolean hold(long more) {
    boolean hasRoom =
        heldBytes + more <= connection.options().maxFrameBytes()
            && connection.holdQueued(heldBytes + more);
    heldBytes += hasRoom ? more : 0;
    return hasRoom;
  }

  /** Says that a watched key could not be read: whether it changes is not known. */
  public void lose() {
    lost = true;
  }

  public boolean isLost() {
    return lost;
  }

  public List<Check> watched() {
    return List.copyOf(watched.values());
  }

  public List<QueuedCommand> queued() {
    return List.copyOf(queued);
  }

  /** Forgets everything. */
  public void end() {
    begun = false;
    refused = false;
    lost = false;
    queued.clear();
    watched.clear();
    heldBytes = 0;
    connection.holdQueued(0);
  }
}
