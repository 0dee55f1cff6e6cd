package dev.quoin.kv.cli;

import dev.quoin.kv.cli.command.ClassPath;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.command.UsageReport;
import dev.quoin.kv.cli.logging.LastingLogs;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.ServiceConfigurationError;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;

/** The entry point of the {@code kv} command. */
public final class Main {
  private static final String LOG_FORMAT = "java.util.logging.SimpleFormatter.format";

  private Main() {}

  /** Runs one command and exits with its exit code. */
  public static void main(String[] arguments) {
    // Make the JDK and libraries format numbers with ASCII digits in every locale.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    System.getProperties().putIfAbsent("java.util.logging.manager", LastingLogs.class.getName());
    // This property would override the format in the user's own logging configuration.
    if (!hasOwnLogFormat()) {
      System.getProperties().putIfAbsent(LOG_FORMAT, "%1$tT %5$s%6$s%n");
    }
    // No application shares this heap.
    ProcessMemory.setLimitBytes(Share.SERVER_BUDGET.ofHeap());
    boolean isBatch = BatchArguments.isFromScript(arguments);
    Terminal terminal = isBatch ? Terminal.ofWindowsProcess() : terminalFor(arguments);
    System.setErr(terminal.err());
    ClassPath.warnOfMissingEntries(System.getenv("KV_CLASSPATH"), terminal);
    int code;
    try {
      code =
          run(terminal, isBatch ? BatchArguments.ofProcess() : ProcessArguments.checked(arguments));
    } catch (UsageException e) {
      code = FailureReport.print(e, terminal);
    }
    System.exit(code);
  }

  private static boolean hasOwnLogFormat() {
    boolean isConfigured =
        System.getProperty("java.util.logging.config.file") != null
            || System.getProperty("java.util.logging.config.class") != null;
    return isConfigured && LogManager.getLogManager().getProperty(LOG_FORMAT) != null;
  }

  private static Terminal terminalFor(String[] arguments) {
    boolean runsNode =
        arguments.length > 0 && (arguments[0].equals("server") || arguments[0].equals("dev"));
    return runsNode ? Terminal.ofNodeProcess() : Terminal.ofProcess();
  }

  /** Runs one command on {@code terminal} and returns an exit code listed in {@link KvCommand}. */
  static int run(Terminal terminal, String... arguments) {
    return run(terminal, argument -> null, arguments);
  }

  /** Runs one command, taking the values of omitted options from {@code defaults}. */
  static int run(Terminal terminal, IDefaultValueProvider defaults, String... arguments) {
    CommandLine line = configure(CommandTree.forCommand(terminal, arguments), terminal);
    line.setDefaultValueProvider(defaults);
    line.setParameterExceptionHandler(UsageReport::print);
    line.setExecutionExceptionHandler(
        (failure, command, parsed) -> FailureReport.print(failure, terminal));
    int code;
    try {
      code = line.execute(arguments);
    } catch (LinkageError | OutOfMemoryError | ServiceConfigurationError e) {
      code = FailureReport.print(e, terminal);
    }
    if (terminal.isOutputBroken() && !Terminal.isOutputPiped()) {
      terminal.err().println("kv: cannot write to standard output; check whether the disk is full");
      return ExitCodes.UNAVAILABLE;
    }
    return code;
  }

  /** Configures the parser to write to {@code terminal} and to take arguments literally. */
  static CommandLine configure(CommandLine line, Terminal terminal) {
    line.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setAbbreviatedOptionsAllowed(false);
    // A value that starts with @ must not be treated as an argument file.
    line.setExpandAtFiles(false);
    // The output streams would escape ANSI color codes and show them as text.
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    ProcessArguments.register(line);
    return line;
  }
}
