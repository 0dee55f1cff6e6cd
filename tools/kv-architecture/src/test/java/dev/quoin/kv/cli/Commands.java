package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.cli.command.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine;

/** Gives tests in this module access to the package-private entry points of {@code kv}. */
public final class Commands {
  private Commands() {}

  /** Returns the complete, configured command tree, for inspection only. */
  public static CommandLine all() {
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), System.out, System.err, false, false);
    return Main.configure(CommandTree.whole(terminal), terminal);
  }

  /** The exit code of a command, and its standard output followed by its standard error. */
  public record Result(int code, String text) {}

  /** Runs a command in this process, with {@code input} as its standard input. */
  public static Result run(String input, List<String> arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            false);
    int code = Main.run(terminal, arguments.toArray(String[]::new));
    return new Result(code, out.toString(UTF_8) + err.toString(UTF_8));
  }
}
