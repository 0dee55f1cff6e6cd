package dev.quoin.kv.core.history;

import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The answer to a query that waits for changes, and how far it has looked in vain. */
public final class PendingChanges extends CompletableFuture<Part> {
  final Query.ReadChanges query;
  final long untilNanos;

  /** Up to here there is nothing for it. */
  volatile long position;

  PendingChanges(Query.ReadChanges query, long untilNanos) {
    this.query = query;
    this.untilNanos = untilNanos;
    this.position = query.from();
  }

  /** Answers now with the position reached, so that the next query need not look there again. */
  public void stopWaiting() {
    complete(new Part(query.group(), position, List.of()));
  }
}
