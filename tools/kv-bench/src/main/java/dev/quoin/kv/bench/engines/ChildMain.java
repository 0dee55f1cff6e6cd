package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.workload.AgedStore;
import dev.quoin.kv.bench.workload.ColdStore;
import dev.quoin.kv.bench.workload.Dataset;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.MixRun;
import dev.quoin.kv.bench.workload.Referee;
import dev.quoin.kv.bench.workload.StoreRun;
import dev.quoin.kv.bench.workload.Trial;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.ObjectInputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * The entry point of the child process that runs one {@link Job}. A fresh JVM keeps contenders from
 * inheriting each other's compiled code, heap or threads.
 *
 * <p>The argument is a directory that holds the job. Each line on standard output is a result as
 * JSON, or {@value #STEP} followed by a progress message, or {@value #READY} followed by a row and
 * the seconds that it needs in turns. The parent answers the last with the length of one turn, or
 * with 0 after the last turn. Output from libraries is redirected to standard error.
 *
 * <p>After the line {@value #DONE}, the parent kills the process, which is the crash of an aged
 * store.
 */
final class ChildMain {
  static final String STEP = "# ";
  static final String READY = "? ";
  static final String DONE = "done.";

  private ChildMain() {}

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    run(Path.of(arguments[0]), parent);
    parent.println(DONE);
  }

  private static void run(Path directory, PrintStream parent) throws Exception {
    Job job;
    try (ObjectInputStream in =
        new ObjectInputStream(Files.newInputStream(directory.resolve("job")))) {
      job = (Job) in.readObject();
    }
    Referee referee = referee(parent);
    Consumer<Result> results =
        result -> parent.println(ResultJson.object(json -> ResultJson.fields(json, result)));
    Dataset data = job.source().open(job.plan().seed());
    ContenderKind kind = job.contenders().all().get(job.name());
    if (kind == null) {
      new Floors(job.plan(), data, directory, results).run();
      return;
    }
    Consumer<String> steps = step -> parent.println(STEP + step);
    Trial trial = new Trial(kind, job.plan(), data, job.mix(), directory, referee, steps, results);
    switch (job.stage()) {
      case WORKLOADS -> StoreRun.run(trial);
      case MIX -> MixRun.run(trial, Objects.requireNonNull(job.mix()));
      case AGE -> AgedStore.age(trial);
      case RECOVER -> AgedStore.recover(trial);
      case COLD -> ColdStore.run(trial);
    }
  }

  /** Returns the parent as a referee, and ends this process as soon as the parent has gone. */
  private static Referee referee(PrintStream parent) {
    BlockingQueue<Double> turns = new LinkedBlockingQueue<>();
    Thread.ofPlatform()
        .name("parent")
        .start(() -> {
          for (String line = IO.readln(); line != null; line = IO.readln()) {
            turns.add(Double.valueOf(line));
          }
          Runtime.getRuntime().halt(1);
        });
    return (row, seconds, taker) -> {
      String ready = READY + row + " " + seconds;
      parent.println(ready);
      for (double turn = turns.take(); turn > 0; turn = turns.take()) {
        taker.take(turn);
        parent.println(ready);
      }
    };
  }
}
