package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of the accounts. It is refreshed by linearizable reads, which overlap so that one
 * lost message does not delay a revocation. Without a majority, the node keeps the accounts that it
 * has, also across a restart. Thread-safe.
 */
final class KnownAccounts implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AccessControl.class.getName());

  /** How often {@link #refresh} must run. While reads succeed, every second call starts one. */
  static final Duration PERIOD = Duration.ofMillis(200);

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long a starting node waits for the current accounts before it uses the saved ones. */
  private static final Duration START_GRACE = Duration.ofSeconds(3);

  private static final Duration STALE_AFTER = Duration.ofSeconds(10);

  /** Bounds the reads that outlast their timeout, as behind a hung disk. */
  private static final int MAX_READS = 64;

  private final RequestService store;
  private final SavedCopy copy;
  private final Platform platform;
  private final Consumer<AccountTable> onConfirmed;
  private final long startedNanos;
  private volatile @Nullable AccountTable table;
  private volatile boolean isConfirmed;

  /** When the last successful read began. */
  private volatile long confirmedNanos;

  @GuardedBy("this")
  private @Nullable Bytes encoded;

  @GuardedBy("this")
  private long lastRead;

  /** The reads up to this one may return an older state than {@link #table}. */
  @GuardedBy("this")
  private long lastObsoleteRead;

  @GuardedBy("this")
  private int readsInFlight;

  @GuardedBy("this")
  private String lastFailure = "no response";

  @GuardedBy("this")
  private boolean hasWarned;

  @GuardedBy("this")
  private boolean closed;

  /** Loads the saved copy. {@code onConfirmed} runs after each successful read, and may block. */
  KnownAccounts(
      RequestService store, SavedCopy copy, Platform platform, Consumer<AccountTable> onConfirmed) {
    this.store = store;
    this.copy = copy;
    this.platform = platform;
    this.onConfirmed = onConfirmed;
    this.startedNanos = platform.clock().nanos();
    SavedCopy.Confirmed saved = copy.load();
    this.encoded = saved == null ? null : saved.content();
    this.confirmedNanos = saved == null ? startedNanos : saved.nanos(platform.clock());
  }

  /** Returns the accounts, or null if the node has none yet. */
  @Nullable AccountTable table() {
    return table;
  }

  Duration age() {
    return since(confirmedNanos);
  }

  boolean isStale() {
    return age().compareTo(STALE_AFTER) > 0 && since(startedNanos).compareTo(STALE_AFTER) > 0;
  }

  /** Returns whether a read has succeeded since the start. */
  boolean isConfirmed() {
    return isConfirmed;
  }

  boolean failsToSave() {
    return copy.isFailing();
  }

  /**
   * Returns the error for a client whom the accounts reject. Until they are confirmed, it lets the
   * client try again, because its user or role may have been created while this node was stopped.
   */
  KvException rejection(KvException reason) {
    if (isConfirmed) {
      return reason;
    }
    return table == null
        ? notLoadedYet()
        : KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            "the node cannot read the current accounts, and according to its saved copy: "
                + reason.getMessage());
  }

  static KvException notLoadedYet() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the node has not loaded its user accounts yet; try again");
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(platform.clock().nanos() - nanos);
  }

  /** Starts a read if one is due. Blocks on a standalone node. */
  void refresh() {
    long number = beginRead();
    if (number == 0) {
      return;
    }
    long now = platform.clock().nanos();
    CompletableFuture<List<Entry>> read =
        DirectCall.scan(store, RequestContext.until(now + TIMEOUT.toNanos()), Accounts.KEYSPACE);
    if (read.isDone()) {
      endRead(number, now, read);
    } else {
      var _ =
          read.whenComplete(
              (entries, failure) -> platform.scheduler().execute(() -> endRead(number, now, read)));
    }
  }

  /** Returns the number of the read to start, or 0 for none. */
  private synchronized long beginRead() {
    if (table == null && encoded != null && since(startedNanos).compareTo(START_GRACE) >= 0) {
      table = AccountTable.decode(encoded);
    }
    if (isStale() && !hasWarned) {
      hasWarned = true;
      // The log of kv server shows no levels.
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot read the user accounts, so {0}: {1}",
          table == null ? "no user can log in" : "removed users and roles still apply on this node",
          lastFailure);
    }
    boolean isFresh = isConfirmed && age().toNanos() < PERIOD.toNanos() * 3 / 2;
    if (closed || isFresh || readsInFlight >= MAX_READS) {
      return 0;
    }
    readsInFlight++;
    return ++lastRead;
  }

  private void endRead(long number, long beganNanos, CompletableFuture<List<Entry>> read) {
    AccountTable confirmed = adopt(number, beganNanos, read);
    if (confirmed != null) {
      onConfirmed.accept(confirmed);
    }
  }

  private synchronized @Nullable AccountTable adopt(
      long number, long beganNanos, CompletableFuture<List<Entry>> read) {
    readsInFlight--;
    if (closed || number <= lastObsoleteRead) {
      return null;
    }
    List<Entry> entries;
    try {
      entries = read.join();
    } catch (CompletionException e) {
      lastFailure = String.valueOf(e.getCause());
      return null;
    }
    lastObsoleteRead = number;
    AccountTable now = table;
    if (now == null || encoded == null || !now.isBuiltFrom(entries)) {
      now = new AccountTable(entries);
      encoded = now.encode();
      lastObsoleteRead = lastRead;
    }
    copy.save(encoded);
    table = now;
    confirmedNanos = beganNanos;
    isConfirmed = true;
    if (hasWarned) {
      hasWarned = false;
      LOG.log(System.Logger.Level.INFO, "the user accounts are current again");
    }
    return now;
  }

  /** Makes every user's rights be resolved again, which are cached by table instance. */
  synchronized void invalidateRights() {
    AccountTable before = table;
    table = before == null ? null : before.copy();
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    copy.close();
  }
}
