package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.run.Brake;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.workload.Row;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The parent's side of a {@link ChildMain}. The process runs only during a call of this class, and
 * is paused in between, so that no work of its store falls into the time of another.
 */
final class Child implements AutoCloseable {
  /** A workload for which a child is waiting to take turns, and the time of all its turns. */
  record Request(Row row, double seconds) {}

  private final Job job;
  private final Path directory;
  private final Consumer<String> steps;
  private final Consumer<Result> results;
  private final ChildProcess process;
  private final Brake brake;
  private @Nullable Request request;

  /** Starts a process. Call {@link #awaitRequest} next. */
  Child(
      Job job,
      String heap,
      List<String> jvmOptions,
      Path directory,
      Consumer<String> steps,
      Consumer<Result> results)
      throws IOException {
    this.job = job;
    this.directory = Files.createDirectories(directory);
    this.steps = steps;
    this.results = results;
    List<String> command = ChildProcess.command(heap);
    command.addAll(jvmOptions);
    if (job.stage() == Job.Stage.AGE) {
      // Aging is not timed, and the optimizing compiler's memory would count as the store's.
      command.add("-XX:TieredStopAtLevel=1");
    }
    command.add("-XX:ErrorFile=" + directory.resolve("crash.log"));
    // A process that halts leaves the native libraries that it has unpacked behind.
    command.add("-Djava.io.tmpdir=" + directory);
    try (var out = new ObjectOutputStream(Files.newOutputStream(directory.resolve("job")))) {
      out.writeObject(job);
    }
    command.addAll(List.of(ChildMain.class.getName(), directory.toString()));
    process = ChildProcess.start(command, Map.of(), directory.resolve("log"));
    brake = new Brake(process.process());
  }

  /** Returns what the process is waiting for, or null if it has ended. */
  @Nullable Request request() {
    return request;
  }

  /** Lets the process run until it is ready for a turn or has ended. */
  void awaitRequest() throws IOException, InterruptedException {
    String output = "";
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      if (line.startsWith(ChildMain.STEP)) {
        steps.accept(line.substring(ChildMain.STEP.length()));
      } else if (line.startsWith("{")) {
        results.accept(ResultJson.parse(line));
      } else if (line.startsWith(ChildMain.READY)) {
        brake.pause();
        String[] words = line.split(" ", 3);
        Request next = new Request(Row.valueOf(words[1]), Double.parseDouble(words[2]));
        if (!next.equals(request)) {
          // The system would otherwise write the store's pages during the turns of the others.
          Directories.flush(directory);
        }
        request = next;
        return;
      } else if (line.equals(ChildMain.DONE)) {
        end();
        return;
      } else {
        output = line;
      }
    }
    reportExit(output);
    end();
  }

  /** Gives the process a turn, or with 0 lets it go on, unless it no longer waits for that. */
  void answer(Request asked, double seconds) throws IOException, InterruptedException {
    if (asked.equals(request)) {
      if (process.process().isAlive()) {
        process.writeLine(Double.toString(seconds));
        brake.resume();
      }
      awaitRequest();
    }
  }

  private void reportExit(String lastOutput) throws IOException, InterruptedException {
    int code = process.process().waitFor();
    String cause = process.tail().isBlank() ? lastOutput : process.tail();
    results.accept(
        Result.failed("the process exited with code " + code + ": " + cause)
            .with(job.labels(Row.RUN))
            .with(Map.of(Label.THREADS, 1)));
  }

  private void end() throws IOException {
    request = null;
    close();
    if (job.stage() != Job.Stage.AGE) {
      Directories.remove(directory);
    }
  }

  @Override
  public void close() {
    process.close();
    brake.close();
  }
}
