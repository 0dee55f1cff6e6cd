package dev.quoin.kv.core;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests that have been executed, and whose writes may not be durable yet. Not thread-safe. */
@Internal
public final class PendingWrites {
  private final List<Response> responses;
  private final @Nullable SharedSync sync;

  PendingWrites(List<Response> responses, @Nullable SharedSync sync) {
    this.responses = responses;
    this.sync = sync;
  }

  /** Returns a response for each request. No client may see it before {@link #sync} has ended. */
  public List<Response> responses() {
    return responses;
  }

  /**
   * Blocks until these writes and all earlier ones are durable. Any thread may call this, and one
   * must, because retries wait for it.
   *
   * @return null, or the failure, which has then replaced the response of each applied write
   */
  public @Nullable KvException sync() {
    return sync == null ? null : sync.end();
  }
}
