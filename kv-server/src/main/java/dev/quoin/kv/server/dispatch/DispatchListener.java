package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Receives the outcomes of requests, for metrics and tests. Methods are called on the thread that
 * handles the request, so they must be fast and must not block or throw. They do nothing by
 * default.
 */
public interface DispatchListener {
  /** Ignores all events. */
  DispatchListener NONE = new DispatchListener() {};

  /**
   * Called when a request ends that was executed, at least in part.
   *
   * @param failure the error code, or null on success
   * @param queuedNanos the time that it waited for a thread
   * @param nanos the time from its arrival to its last response
   */
  default void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {}

  /**
   * Called when a {@link RequestKind#MANY}, {@link RequestKind#GET_ALL} or {@link
   * RequestKind#WRITE_ALL} request ends, in addition to {@link #ended}.
   *
   * @param reads the number of reads in the request
   * @param writes the number of writes in the request
   */
  default void endedTogether(int reads, int writes) {}

  /**
   * Called when a request is rejected before execution.
   *
   * @param why the error code, such as OVERLOADED, DEADLINE_EXCEEDED, CANCELLED or FORBIDDEN
   * @param nanos the time since its arrival
   */
  default void refused(RequestKind kind, ErrorCode why, long nanos) {}

  /** Called when a request fails because of a bug in the server. The client receives INTERNAL. */
  default void defect(RequestKind kind, Throwable defect) {}
}
