package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.TaskStatus;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Prints recurring tasks for {@code kv queue list}. */
final class TaskRows {
  private TaskRows() {}

  /** {@code simple} receives the lines of the simple format. */
  static void print(List<Found> tasks, OutputFormat format, Terminal terminal, PrintStream simple)
      throws IOException {
    RowPrinter table =
        new RowPrinter(
            format,
            terminal,
            "keyspace",
            "store",
            "task",
            "occurrence",
            "nextRun",
            "failedAttempts",
            "runningSeconds");
    for (Found task : tasks) {
      TaskStatus status = TaskStatus.read(task.store(), task.name());
      if (status == null) {
        continue; // it is being dropped or restored
      }
      Duration running = status.runningFor();
      if (format == OutputFormat.JSON) {
        ResultPrinter.of(format, terminal.out()).result("", fields(task, status));
      } else if (format == OutputFormat.TABLE) {
        table.add(
            task.keyspace(),
            Escapes.of(task.storeName()),
            task.name(),
            status.occurrence(),
            Objects.toString(status.nextRun(), "-"),
            status.failedAttempts(),
            running == null ? "-" : running.toSeconds());
      } else {
        simple.println(
            String.join(
                "\t",
                task.keyspace(),
                Escapes.of(task.storeName()),
                task.name(),
                "task for " + status.occurrence(),
                running == null
                    ? "next run " + status.nextRun()
                    : "running for " + running.toSeconds() + " s",
                status.failedAttempts() + " failed attempts"));
      }
    }
    table.end();
  }

  private static Map<String, Object> fields(Found task, TaskStatus status) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("keyspace", task.keyspace());
    fields.put("store", task.storeName());
    fields.put("task", task.name());
    fields.put("occurrence", status.occurrence());
    Instant nextRun = status.nextRun();
    if (nextRun != null) {
      fields.put("nextRun", nextRun);
    }
    fields.put("failedAttempts", status.failedAttempts());
    Duration running = status.runningFor();
    if (running != null) {
      fields.put("runningSeconds", running.toSeconds());
    }
    return fields;
  }
}
