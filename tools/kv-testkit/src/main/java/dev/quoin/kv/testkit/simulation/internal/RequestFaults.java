package dev.quoin.kv.testkit.simulation.internal;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Chooses faults for whole requests on one kind of hop. Faults of packets rarely make a sender
 * repeat a request that was executed, and these do so all the time.
 */
public final class RequestFaults {
  /** What happens to a request. Where the sender gets a failure, a write's outcome is IN_DOUBT. */
  public enum Fault {
    /** The request is executed, and the sender gets a failure instead of the reply. */
    LOST_REPLY,
    /** Later requests overtake this one, while the sender keeps waiting. */
    DELAYED,
    /** The sender gets a failure, and the request arrives afterwards, often after its retry. */
    LATE,
    /** Like {@link #LATE}, but a request that may be resent also arrives on time. */
    TWICE
  }

  /**
   * The faults of a run.
   *
   * @param percent the percentage of requests that get one of {@code faults}
   * @param writesOnly whether reads and background calls are spared, so that more writes get
   *     through
   */
  public record Plan(List<Fault> faults, int percent, int maxDelayMillis, boolean writesOnly) {
    public static final Plan NONE = new Plan(List.of(), 0, 1, false);
  }

  /** One request that has reached its receiver. */
  interface Exchange {
    boolean isWrite();

    /** Returns whether the protocol allows a second copy. No transport makes one by itself. */
    boolean isRepeatable();

    void deliver();

    /** Delivers the request, and runs {@code instead} in place of its reply. */
    void deliverWithoutReply(Runnable instead);

    void failSender();
  }

  private final World world;
  private Plan plan = Plan.NONE;
  private int injected;
  private int delayed;

  RequestFaults(World world) {
    this.world = world;
  }

  public void follow(Plan other) {
    plan = other;
  }

  boolean isActive() {
    return plan.percent() > 0;
  }

  public int injected() {
    return injected;
  }

  /** Returns whether every delayed request has arrived. */
  public boolean isDrained() {
    return delayed == 0;
  }

  /** Delivers a request, with or without a fault. */
  void pass(Exchange exchange) {
    SplittableRandom random = world.random();
    if (!isActive()
        || random.nextInt(100) >= plan.percent()
        || (plan.writesOnly() && !exchange.isWrite())) {
      exchange.deliver();
      return;
    }
    injected++;
    Fault fault = plan.faults().get(random.nextInt(plan.faults().size()));
    switch (fault) {
      case LOST_REPLY -> exchange.deliverWithoutReply(exchange::failSender);
      case DELAYED -> later(exchange::deliver);
      case LATE, TWICE -> {
        exchange.failSender();
        if (fault == Fault.TWICE && exchange.isRepeatable()) {
          exchange.deliverWithoutReply(() -> {});
        }
        later(() -> exchange.deliverWithoutReply(() -> {}));
      }
    }
  }

  /**
   * Each order of magnitude is equally likely, so a copy may race its retry or come long after. A
   * sixth of the delays are the maximum, at which the rarest timeouts lie.
   */
  private void later(Runnable task) {
    double millis =
        StrictMath.pow(plan.maxDelayMillis(), Math.min(1, world.random().nextDouble(1.2)));
    delay(task, Duration.ofNanos((long) (millis * 1e6)));
  }

  /**
   * Delivers a request after a delay, during which this hop is not {@linkplain #isDrained drained}.
   */
  void delay(Runnable task, Duration delay) {
    delayed++;
    Runnable arrival =
        () -> {
          delayed--;
          task.run();
        };
    var _ = world.time().schedule(arrival, delay);
  }
}
