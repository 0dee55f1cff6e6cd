package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.workload.AgedStore;
import dev.quoin.kv.bench.workload.ColdStore;
import dev.quoin.kv.bench.workload.Dataset;
import dev.quoin.kv.bench.workload.DumpData;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.GeneratedData;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.StoreRun;
import dev.quoin.kv.bench.workload.Trial;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the child process that runs one {@link Job}. A fresh JVM keeps contenders from
 * inheriting each other's compiled code, heap or threads.
 *
 * <p>The argument is a directory that holds the job. Each line on standard output is either {@value
 * #STEP} followed by a progress message, or a result as JSON. Output from libraries is redirected
 * to standard error.
 */
final class ChildMain {
  private static final String STEP = "# ";

  enum Stage {
    WORKLOADS,
    AGE,
    RECOVER,
    COLD
  }

  /** Where a child gets its data: from a converted dump, or else by generating it. */
  record Source(@Nullable String dump, long keys, int keyBytes, int valueBytes)
      implements Serializable {
    long bytes() {
      return keys * (keyBytes + valueBytes);
    }

    Dataset open(long seed) throws IOException {
      return dump != null
          ? DumpData.open(Path.of(dump))
          : new GeneratedData(keys, keyBytes, valueBytes, seed);
    }
  }

  /** The work of a child process. */
  record Job(Contenders contenders, String name, Source source, RunPlan plan, Stage stage)
      implements Serializable {
    /** Runs the job in a child JVM. If the JVM fails, that becomes a result too. */
    void fork(
        String heap,
        List<String> jvmOptions,
        Path directory,
        Consumer<String> progress,
        Consumer<Result> results)
        throws IOException, InterruptedException {
      List<String> command = ChildProcess.command(heap);
      command.addAll(jvmOptions);
      if (stage == Stage.AGE) {
        // Aging is not timed, and the optimizing compiler's memory would count as the store's.
        command.add("-XX:TieredStopAtLevel=1");
      }
      command.add("-XX:ErrorFile=" + directory.resolve("crash.log"));
      // A process that halts leaves the native libraries that it has unpacked behind.
      command.add("-Djava.io.tmpdir=" + directory);
      Path file = directory.resolve("job");
      try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(file))) {
        out.writeObject(this);
      }
      command.addAll(List.of(ChildMain.class.getName(), directory.toString()));
      try (ChildProcess child = ChildProcess.start(command, Map.of(), directory.resolve("log"))) {
        String output = "";
        for (String line = child.readLine(); line != null; line = child.readLine()) {
          if (line.startsWith(STEP)) {
            progress.accept(line.substring(STEP.length()));
          } else if (line.startsWith("{")) {
            results.accept(ResultJson.parse(line));
          } else {
            output = line;
          }
        }
        int code = child.process().waitFor();
        if (code != 0) {
          String cause = child.tail().isBlank() ? output : child.tail();
          results.accept(
              Result.failed("the process exited with code " + code + ": " + cause)
                  .with(Row.RUN.labels(name, source.valueBytes(), plan.durability()))
                  .with(Map.of(Label.THREADS, 1)));
        }
      }
    }
  }

  private ChildMain() {}

  public static void main(String[] arguments) throws Exception {
    // Halting is the crash of an aged store. It also ends the threads that libraries leave running.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    run(Path.of(arguments[0]), parent);
    Runtime.getRuntime().halt(0);
  }

  private static void run(Path directory, PrintStream parent) throws Exception {
    Job job;
    try (ObjectInputStream in =
        new ObjectInputStream(Files.newInputStream(directory.resolve("job")))) {
      job = (Job) in.readObject();
    }
    Consumer<String> lines =
        line -> {
          parent.println(line);
          if (parent.checkError()) {
            // The parent was killed.
            Runtime.getRuntime().halt(1);
          }
        };
    Consumer<Result> results =
        result -> lines.accept(ResultJson.object(json -> ResultJson.fields(json, result)));
    Dataset data = job.source().open(job.plan().seed());
    ContenderKind kind = job.contenders().all().get(job.name());
    if (kind == null) {
      new Floors(job.plan(), data, directory, results).run();
      return;
    }
    Trial trial =
        new Trial(kind, job.plan(), data, directory, step -> lines.accept(STEP + step), results);
    switch (job.stage()) {
      case WORKLOADS -> StoreRun.run(trial);
      case AGE -> AgedStore.age(trial);
      case RECOVER -> AgedStore.recover(trial);
      case COLD -> ColdStore.run(trial);
    }
  }
}
