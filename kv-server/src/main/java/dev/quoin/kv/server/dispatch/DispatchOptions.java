package dev.quoin.kv.server.dispatch;

import com.sun.management.OperatingSystemMXBean;
import dev.quoin.kv.spi.runtime.Clock;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

/**
 * How requests are let in and run. Immutable.
 *
 * @param model the name of the execution model, one of {@link #MODELS}
 * @param threads how many threads run requests, in the models that have a fixed number
 * @param queue how many requests may wait for a thread; of a thread per request, how many there are
 *     at once
 * @param queueDelay how long a request may wait for a thread while more comes than can be done
 * @param queueInterval how long it may wait otherwise, and for how long hardly any may be turned
 *     away before it is otherwise again
 * @param longThreads how many threads run what takes long: scans, counts, removals of ranges; 0 for
 *     whichever thread hands it over, as in a simulation
 * @param longQueue how many of those may wait for a thread
 * @param writesWait whether writes wait for a device, and so are never run one after the other
 * @param requestLimit how many requests may be under way
 * @param byteLimit how many bytes they may take together
 */
public record DispatchOptions(
    String model,
    int threads,
    int queue,
    Duration queueDelay,
    Duration queueInterval,
    int longThreads,
    int longQueue,
    boolean writesWait,
    int requestLimit,
    long byteLimit) {
  /** The names of the execution models. */
  public static final List<String> MODELS =
      List.of(
          EventLoopModel.NAME,
          PoolModel.NAME,
          WorkStealingModel.NAME,
          ThreadPerRequestModel.NAME,
          AdaptiveModel.NAME);

  /** The most requests that can be let in. */
  public static final int MAX_REQUESTS = Admission.MAX_REQUESTS;

  /** The most bytes that can be let in. */
  public static final long MAX_BYTES = Admission.MAX_BYTES;

  /**
   * Returns the name of the model that fits.
   *
   * @param asynchronous whether whoever carries requests out never blocks
   */
  public static String modelFor(boolean asynchronous) {
    return asynchronous ? EventLoopModel.NAME : AdaptiveModel.NAME;
  }

  /** The queue is allocated in full. */
  private static final int MAX_QUEUED_WATCHES = 1 << 16;

  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  ExecutionModel newModel(Clock clock) {
    return switch (model) {
      case EventLoopModel.NAME -> new EventLoopModel();
      case PoolModel.NAME -> newPool();
      case AdaptiveModel.NAME -> new AdaptiveModel(newPool(), clock, SYSTEM::getCpuLoad);
      case WorkStealingModel.NAME -> new WorkStealingModel(threads, queue);
      case ThreadPerRequestModel.NAME -> new ThreadPerRequestModel(queue);
      default ->
          throw new IllegalArgumentException(
              "model: " + model + " (expected: one of " + String.join(", ", MODELS) + ")");
    };
  }

  private ExecutionModel newPool() {
    return new PoolModel("quoin-request", threads, queue);
  }

  ExecutionModel newLongModel() {
    return longThreads == 0
        ? new EventLoopModel()
        : new PoolModel("quoin-long", longThreads, longQueue);
  }

  /** One write may have all watches ask again at once, so the queue has room for all of them. */
  ExecutionModel newWatchModel() {
    return longThreads == 0
        ? new EventLoopModel()
        : new PoolModel("quoin-watch", longThreads, Math.min(requestLimit, MAX_QUEUED_WATCHES));
  }
}
