package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.ProcessUsage;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs one {@link Mix} on a newly loaded and compacted store. It needs a process of its own, whose
 * disk traffic and growth then belong to that store.
 */
public final class MixRun {
  /** At a fixed rate, the share of the duration in which late calls may still be made. */
  private static final double GRACE = 0.2;

  /** At a fixed rate, the time in which the threads start and prepare their first calls. */
  private static final long START_NANOS = 100_000_000;

  /** At a fixed rate, a thread prepares the calls of this time, so that it delays none for long. */
  private static final double PREPARED_SECONDS = 50e-6;

  private final Trial trial;
  private final Mix mix;
  private final MixedStore shared;

  /** The points of the timeline, which are reported only once the whole run has proved valid. */
  private final List<Result> timeline = new ArrayList<>();

  private MixRun(Trial trial, Mix mix) {
    this.trial = trial;
    this.mix = mix;
    this.shared = new MixedStore(trial, mix);
  }

  /** Warms up on a small store, and then runs the mix. */
  public static void run(Trial trial, Mix mix) throws Exception {
    trial.probe();
    if (trial.hasFailed()) {
      return;
    }
    trial.attempt(
        mix.row(),
        () -> {
          if (mix.has(Mix.Call.SCAN)) {
            trial.requireOrder();
          }
          if (trial.plan.warmupKeys() > 0) {
            trial.step("warming up");
            warmUp(trial, mix);
          }
          new MixRun(trial, mix).run();
        });
  }

  /**
   * A warm-up on the measured store would leave more garbage and more keys in a faster one. It
   * begins with one thread, because many would leave the compiler no core.
   */
  private static void warmUp(Trial trial, Mix mix) throws Exception {
    double seconds = Math.clamp(Math.max(trial.plan.capSeconds(), mix.seconds() / 4), 0.3, 1.5);
    MixRun run = new MixRun(trial.warmUp(_ -> {}), mix.unpaced());
    try (Contender store = run.trial.create(trial.plan.durability())) {
      run.trial.writeInBulk(store, run.shared.loadOrder::at, 0, 1);
      Timetable timetable = new Timetable(0);
      List<MixCalls> threads = run.threads(store, timetable, new Latencies(seconds));
      timetable.setElapsed(0);
      new Phase(1, run.chunk(), (long) (seconds * 1e9)).run(Phase.FOREVER, threads::get);
      new Phase(mix.threads(), run.chunk(), (long) (seconds * 1e9 / 2))
          .run(Phase.FOREVER, threads::get);
    }
  }

  private void run() throws Exception {
    ProcessUsage.trimNativeMemory();
    ProcessUsage.Memory empty = ProcessUsage.memory();
    Result result;
    try (Contender store = trial.create(trial.plan.durability())) {
      trial.step("loading");
      trial.writeInBulk(store, shared.loadOrder::at, 0, 1);
      store.settle();
      var _ = store.sync();
      shared.verify(store);

      trial.step(mix.row().text());
      result = measure(store);
      if (result.problem() == null) {
        ProcessUsage.trimNativeMemory();
        result = sized(store, empty.addGrowthTo(result));
      }
      trial.step("reading every key back");
      shared.verify(store);
    }
    trial.emit(mix.row(), result);
    timeline.forEach(point -> trial.emit(mix.row(), point));
  }

  private Result sized(Contender store, Result result) throws IOException, InterruptedException {
    Result sized = trial.sized(store, result);
    double growth = 1 + (double) shared.inserts.progress().count() / (double) trial.data.entries();
    return sized.with(Metric.AMPLIFICATION, sized.get(Metric.AMPLIFICATION) / growth);
  }

  private Result measure(Contender store) throws Exception {
    Timetable timetable = new Timetable(mix.rate());
    Latencies latencies = new Latencies(mix.seconds());
    List<MixCalls> threads = threads(store, timetable, latencies);
    boolean paced = mix.rate() > 0;
    long calls = paced ? Math.round(mix.rate() * mix.seconds()) : Phase.FOREVER;
    long[] elapsed = {paced ? -START_NANOS : 0};
    Trial.Turn turn =
        (seconds, _) -> {
          long cap = (long) (seconds * 1e9 * (paced ? 1 + GRACE : 1)) + (paced ? START_NANOS : 0);
          timetable.setElapsed(elapsed[0]);
          Phase.Totals totals = new Phase(mix.threads(), chunk(), cap).run(calls, threads::get);
          elapsed[0] = timetable.elapsed(System.nanoTime());
          return totals;
        };
    double writtenBefore = ProcessUsage.bytesWritten();
    Phase.Totals totals =
        mix.takesTurns()
            ? trial.inTurns(mix.row(), mix.seconds(), turn)
            : turn.take(mix.seconds(), 0);
    long bytesPut = threads.stream().mapToLong(MixCalls::finish).sum();
    double seconds = Math.max(mix.seconds(), elapsed[0] / 1e9);
    double rate = (double) totals.calls() / seconds;
    if (paced
        && (totals.calls() < calls
            || !timetable.wasOnTimeAfter((long) (mix.seconds() * 1e9 / 2)))) {
      return Result.EMPTY
          .with(Metric.BEHIND, 1)
          .withProblem(
              "it fell behind the %s calls per second of --rate, and made %s per second"
                  .formatted(Math.round(mix.rate()), Math.round(rate)));
    }
    Result result = latencies.addTo(totals.result(1, 0)).with(Metric.BEYOND_VALUE, Double.NaN);
    if (paced) {
      // The time in calls and the CPU time include the waits.
      result = result.with(Metric.RATE, rate).with(Metric.CPU, Double.NaN);
    }
    timeline.addAll(latencies.timeline(rate / result.get(Metric.RATE)));
    if (bytesPut == 0) {
      return result;
    }
    result = Trial.flushed(store, result);
    double written = ProcessUsage.bytesWritten() - writtenBefore;
    // Some file systems count nothing.
    return written > 0 ? result.with(Metric.WRITTEN, written / (double) bytesPut) : result;
  }

  private List<MixCalls> threads(Contender store, Timetable timetable, Latencies latencies) {
    return IntStream.range(0, mix.threads())
        .mapToObj(i -> new MixCalls(shared, store, timetable, latencies.new Recorder(), i, chunk()))
        .toList();
  }

  private int chunk() {
    int most = Math.max(1, trial.chunk() / (mix.has(Mix.Call.SCAN) ? Mix.MAX_SCAN_ENTRIES : 1));
    return mix.rate() > 0
        ? Math.clamp((long) (mix.rate() / mix.threads() * PREPARED_SECONDS), 1, most)
        : most;
  }
}
