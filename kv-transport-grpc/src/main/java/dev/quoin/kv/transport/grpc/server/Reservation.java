package dev.quoin.kv.transport.grpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.internal.call.ResultRoom;
import org.jspecify.annotations.Nullable;

/** The memory that one call holds in its connection's account. Thread-safe. */
final class Reservation {
  @GuardedBy("this")
  private MemoryBudget.@Nullable Account account;

  @GuardedBy("this")
  private long reserved;

  @GuardedBy("this")
  private @Nullable ResultRoom room;

  /** Starts charging an account. Until then, and after {@link #close}, any size is granted. */
  synchronized void open(MemoryBudget.Account charged) {
    account = charged;
  }

  /** Grows to at least this size. Returns false if the budget is exhausted. */
  boolean growTo(long bytes) {
    return growTo(bytes, false);
  }

  synchronized boolean growTo(long bytes, boolean useHeadroom) {
    if (account == null || bytes <= reserved) {
      return true;
    }
    long more = bytes - reserved;
    boolean granted = useHeadroom ? account.tryReserveHeadroom(more) : account.tryReserve(more);
    if (granted) {
      reserved = bytes;
    }
    return granted;
  }

  synchronized void shrinkTo(long bytes) {
    if (account != null && bytes < reserved) {
      account.release(reserved - bytes);
      reserved = bytes;
    }
  }

  /** Releases the room for the call's response on {@link #close}, or now if that has happened. */
  void attach(ResultRoom attached) {
    synchronized (this) {
      if (account != null) {
        room = attached;
        return;
      }
    }
    attached.release();
  }

  void close() {
    ResultRoom held;
    synchronized (this) {
      shrinkTo(0);
      account = null;
      held = room;
      room = null;
    }
    if (held != null) {
      held.release();
    }
  }
}
