package dev.quoin.kv.bench.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one connection under one load: the next goes out when the last answer of the one
 * before is there. Answers may come on another thread than the one that sends.
 */
public final class Batches {
  /** How a connection sends. */
  public interface Sender {
    /** Sends so many requests; each must be told to {@link #ended} once. */
    void send(int requests);
  }

  private final Load load;
  private final Sender sender;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long sentNanos;
  private volatile boolean broken;
  private volatile boolean began;

  /** Makes those of a connection that sends in its own way; nothing is sent yet. */
  public Batches(Load load, Sender sender) {
    this.load = load;
    this.sender = sender;
  }

  /** Returns what completes when the last answer of the last batch is there. */
  public CompletableFuture<Void> over() {
    return over;
  }

  /** Returns the load they are of. */
  public Load load() {
    return load;
  }

  /** Returns how many requests have no answer yet. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Sends the next batch, if there is one; called once, to begin. */
  public void next() {
    int requests = broken || (began && load.isSingle()) ? 0 : load.take();
    began = true;
    if (requests == 0) {
      over.complete(null);
      return;
    }
    inFlight.set(requests);
    sentNanos = System.nanoTime();
    sender.send(requests);
  }

  /** Is told the end of one request, with why it failed or null. */
  public void ended(@Nullable String problem) {
    load.ended(sentNanos, problem);
    if (inFlight.decrementAndGet() == 0) {
      next();
    }
  }

  /** Is told that the connection is gone: no further batch is sent. */
  public void broken() {
    broken = true;
  }

  /** Ends all that are under way, for a connection that will not answer them any more. */
  public void fail(String problem) {
    broken = true;
    for (int left = inFlight.get(); left > 0; left--) {
      ended(problem);
    }
    over.complete(null);
  }
}
