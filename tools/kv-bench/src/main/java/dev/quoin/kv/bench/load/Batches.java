package dev.quoin.kv.bench.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Drives a closed loop on one connection: sends a batch of requests, and sends the next batch once
 * all responses have arrived. Responses may arrive on a different thread from the sender's.
 */
public final class Batches {
  @FunctionalInterface
  public interface Sender {
    /** Sends requests, each of which must be reported to {@link Batches#ended} exactly once. */
    void send(Batches batches, int requests);
  }

  private final Load load;
  private final Sender sender;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long sentNanos;
  private volatile boolean broken;
  private volatile boolean began;

  public Batches(Load load, Sender sender) {
    this.load = load;
    this.sender = sender;
  }

  /** Returns a future that completes when the last response of the last batch has arrived. */
  public CompletableFuture<Void> finished() {
    return finished;
  }

  public Load load() {
    return load;
  }

  /** Returns the number of requests that await a response. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Sends the first batch and returns {@link #finished()}. Call it once. */
  public CompletableFuture<Void> start() {
    next();
    return finished;
  }

  private void next() {
    int requests = broken || (began && load.isSingle()) ? 0 : load.take();
    began = true;
    if (requests == 0) {
      finished.complete(null);
      return;
    }
    inFlight.set(requests);
    sentNanos = System.nanoTime();
    sender.send(this, requests);
  }

  /** Records the completion of one request, with its error message, or null on success. */
  public void ended(@Nullable String problem) {
    load.ended(sentNanos, problem);
    if (inFlight.decrementAndGet() == 0) {
      next();
    }
  }

  /** Marks the connection as lost, so that no further batch is sent. */
  public void broken() {
    broken = true;
  }

  /** Fails all in-flight requests and ends the loop. Call it when no more responses can arrive. */
  public void fail(String problem) {
    broken = true;
    for (int left = inFlight.get(); left > 0; left--) {
      ended(problem);
    }
    finished.complete(null);
  }
}
