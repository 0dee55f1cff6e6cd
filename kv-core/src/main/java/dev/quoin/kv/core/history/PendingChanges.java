package dev.quoin.kv.core.history;

import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The future response to a query that is waiting for changes. */
public final class PendingChanges extends CompletableFuture<Part> {
  final Query.ReadChanges query;
  final long untilNanos;

  /** The position up to which no change matches the query. */
  volatile long position;

  PendingChanges(Query.ReadChanges query, long untilNanos) {
    this.query = query;
    this.untilNanos = untilNanos;
    this.position = query.from();
  }

  /** Completes with no changes and the position reached, from which the next query continues. */
  public void stopWaiting() {
    complete(new Part(query.group(), position, List.of()));
  }
}
