package dev.quoin.kv.bench;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Runs a benchmark command in this process. Its output accumulates over all runs. */
public final class CommandRunner {
  private final Supplier<?> command;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  public CommandRunner(Supplier<?> command) {
    this.command = command;
  }

  /** Runs a new instance of the command and returns its exit code. */
  public int execute(String... arguments) {
    return new CommandLine(command.get())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  public String out() {
    return out.toString();
  }

  public String err() {
    return err.toString();
  }

  /** Returns standard error followed by standard output. */
  public String output() {
    return err + "\n" + out;
  }
}
