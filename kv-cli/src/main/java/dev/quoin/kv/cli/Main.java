package dev.quoin.kv.cli;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;

/** The entry of the {@code kv} command. */
public final class Main {
  private Main() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // What the JDK and libraries format has ASCII digits too, whatever the user's language.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    Terminal terminal = Terminal.ofProcess();
    System.setErr(terminal.err());
    int code;
    try {
      code = run(terminal, CommandWords.ofProcess(arguments));
    } catch (UsageException e) {
      code = Failures.report(e, terminal);
    }
    System.exit(code);
  }

  /**
   * Runs one command on the given terminal and returns its exit code: 0 done, 1 key not found,
   * condition not met or history gone, 2 usage, 3 unavailable or timed out, 4 in doubt, 5 damaged
   * data.
   */
  static int run(Terminal terminal, String... arguments) {
    return run(terminal, argument -> null, arguments);
  }

  /** Runs one command; its options have the given values unless it says otherwise. */
  static int run(Terminal terminal, IDefaultValueProvider defaults, String... arguments) {
    CommandLine line = prepared(CommandTree.forCommand(terminal, arguments), terminal);
    line.setDefaultValueProvider(defaults);
    line.setParameterExceptionHandler(Failures::usage);
    line.setExecutionExceptionHandler(
        (failure, command, parsed) -> Failures.report(failure, terminal));
    int code;
    try {
      code = line.execute(arguments);
    } catch (LinkageError | OutOfMemoryError e) {
      code = Failures.report(e, terminal);
    }
    if (terminal.isBroken() && !Terminal.isPiped()) {
      terminal.err().println("kv: standard output takes no more: is its disk full?");
      return Failures.UNAVAILABLE;
    }
    return code;
  }

  /** Has commands take what the shell hands over as it is, and tell what is wrong in one line. */
  static CommandLine prepared(CommandLine line, Terminal terminal) {
    line.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setAbbreviatedOptionsAllowed(false);
    // A value may begin with @, and is not the name of a file.
    line.setExpandAtFiles(false);
    // Colours would be shown as text.
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    CommandWords.register(line);
    return line;
  }
}
