package dev.quoin.kv.server.dispatch;

import com.sun.management.OperatingSystemMXBean;
import dev.quoin.kv.spi.runtime.Clock;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

/**
 * The admission limits and threading of requests. Immutable.
 *
 * @param model the name of the execution model, one of {@link #MODELS}
 * @param threads the number of request threads, in models with a fixed number
 * @param queue the maximum number of requests waiting for a thread; for thread-per-request, the
 *     maximum number of threads
 * @param queueDelay the maximum time that a request waits for a thread during overload
 * @param queueInterval the maximum wait otherwise; an overload ends after this long with few
 *     rejections
 * @param longThreads the number of threads for long requests, such as scans, counts and range
 *     deletes; 0 runs them on the submitting thread, as in a simulation
 * @param longQueue the maximum number of long requests waiting for a thread
 * @param writesWait whether writes block on a disk sync, and so must not share a thread with reads
 * @param requestLimit the maximum number of in-flight requests
 * @param byteLimit the maximum total size of in-flight requests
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

  /** The highest supported {@link #requestLimit}. */
  public static final int MAX_REQUESTS = Admission.MAX_REQUESTS;

  /** The highest supported {@link #byteLimit}. */
  public static final long MAX_BYTES = Admission.MAX_BYTES;

  /**
   * Returns the name of the default model.
   *
   * @param asynchronous whether the request service never blocks
   */
  public static String modelFor(boolean asynchronous) {
    return asynchronous ? EventLoopModel.NAME : AdaptiveModel.NAME;
  }

  /** Caps the watch queue, whose array is allocated up front. */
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

  /** One write may make all watches poll again at once, so the queue has room for all. */
  ExecutionModel newWatchModel() {
    return longThreads == 0
        ? new EventLoopModel()
        : new PoolModel(
            "quoin-watch",
            longThreads,
            (int) Math.min(Admission.withReserve(requestLimit), MAX_QUEUED_WATCHES));
  }
}
