package dev.quoin.kv.core;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The link between an application's store and the node that serves it. There is at most one such
 * node, because two would each manage the same stored sessions. Thread-safe.
 */
@Internal
public final class NodeLink {
  @GuardedBy("this")
  private @Nullable Runnable stopNode;

  @GuardedBy("this")
  private boolean closed;

  NodeLink() {}

  /** Returns the engine of a store, which the caller must neither write to nor close. */
  public static StorageEngine engine(EmbeddedKv kv) {
    kv.store().checkOpen();
    return kv.store().engine;
  }

  /** Returns the directory of a store, unless it was opened on an engine that reports none. */
  public static Optional<Path> directory(EmbeddedKv kv) {
    return Optional.ofNullable(kv.directory).or(kv.store().engine::dataDirectory);
  }

  /** Returns the options with which a store was opened. */
  public static EmbeddedOptions options(EmbeddedKv kv) {
    return kv.store().options;
  }

  /**
   * Registers a node until {@link #detach}.
   *
   * @param stopNode runs if the store is closed first, and must return only when the node has
   *     stopped
   * @throws KvException IN_USE if another node serves the store; CLOSED
   */
  public static NodeLink attach(EmbeddedKv kv, Runnable stopNode) {
    NodeLink link = kv.store().served;
    link.register(stopNode);
    return link;
  }

  private synchronized void register(Runnable stop) {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the store is closed");
    } else if (stopNode != null) {
      throw KvException.notApplied(
          ErrorCode.IN_USE,
          "another node already serves this store; close it first, or give it several listeners");
    }
    stopNode = stop;
  }

  /** Lets another node serve the store. */
  public synchronized void detach() {
    stopNode = null;
  }

  /** Stops the node, if any. A failure is only logged, because the store must still be closed. */
  void close() {
    Runnable stop;
    synchronized (this) {
      closed = true;
      stop = stopNode;
    }
    try {
      if (stop != null) {
        stop.run();
      }
    } catch (RuntimeException e) {
      System.getLogger(NodeLink.class.getName())
          .log(System.Logger.Level.WARNING, "cannot stop the node that serves the store", e);
    }
  }
}
