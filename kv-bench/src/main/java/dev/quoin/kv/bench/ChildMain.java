package dev.quoin.kv.bench;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.report.MeasurementJson;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.StoreRun;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The entry point of the child process that runs one contender for one round. A fresh JVM keeps
 * contenders from inheriting each other's compiled code, heap or threads.
 *
 * <p>Each line on standard output is either {@value #STEP} followed by a progress message, or a
 * measurement as JSON. Output from libraries is redirected to standard error.
 */
final class ChildMain {
  /** The prefix of a progress line. */
  static final String STEP = "# ";

  private ChildMain() {}

  public static void main(String[] arguments) throws Exception {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    Path directory = Path.of(arguments[0]);
    List<String> rest = Arrays.asList(arguments).subList(1, arguments.length);
    RunPlan plan = RunPlan.of(rest);
    Consumer<String> progress = step -> parent.println(STEP + step);
    Consumer<Measurement> results = result -> parent.println(MeasurementJson.line(result));
    if (plan.contender().equals(Floors.NAME)) {
      new Floors(plan, directory, progress, results).run();
    } else {
      ContenderKind kind = Contenders.all().get(plan.contender());
      if (kind == null) {
        throw new IllegalArgumentException("unknown contender: " + plan.contender());
      }
      new StoreRun(kind, plan, directory, progress, results).run();
    }
    parent.flush();
    // Halt, because libraries may leave non-daemon threads running.
    Runtime.getRuntime().halt(0);
  }
}
