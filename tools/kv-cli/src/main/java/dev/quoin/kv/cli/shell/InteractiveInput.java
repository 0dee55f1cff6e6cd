package dev.quoin.kv.cli.shell;

import dev.quoin.kv.Kv;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Supplier;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Reads commands from a terminal, with history, line editing and completion. */
public final class InteractiveInput implements ShellInput {
  private static final String PROMPT = "kv> ";

  private final org.jline.terminal.Terminal terminal;
  private final LineReader lines;

  /** Creates an input that saves its command history in the file {@code history}. */
  InteractiveInput(
      org.jline.terminal.Terminal terminal,
      CommandSpec commands,
      Supplier<Kv> store,
      Path history) {
    this.terminal = terminal;
    lines =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .parser(new DefaultParser().eofOnUnclosedQuote(true))
            .completer(new ShellCompleter(commands, store))
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "  > ")
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .build();
    if (prepareHistory(history)) {
      lines.setVariable(LineReader.HISTORY_FILE, history);
    }
  }

  /** Returns an input for this process's terminal, with its history in {@code ~/.kv_history}. */
  public static InteractiveInput ofProcess(CommandSpec commands, Supplier<Kv> store)
      throws IOException {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return new InteractiveInput(
        TerminalBuilder.builder().system(true).build(),
        commands,
        store,
        Path.of(home, ".kv_history"));
  }

  /**
   * Creates the history file if necessary and returns whether it is usable. A new file is readable
   * only by its owner, because commands contain values.
   */
  private static boolean prepareHistory(Path history) {
    try {
      Files.createFile(
          history,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      return true;
    } catch (FileAlreadyExistsException e) {
      // If another user owns the file, as after sudo, JLine would warn on every line.
      return Files.isRegularFile(history) && Files.isReadable(history) && Files.isWritable(history);
    } catch (IOException | UnsupportedOperationException e) {
      // Keep the history in memory for this session only.
      return false;
    }
  }

  @Override
  public @Nullable List<String> next() {
    while (true) {
      try {
        List<String> words = ShellTokenizer.of(lines.readLine(PROMPT));
        if (words != null) {
          return words;
        }
      } catch (UserInterruptException e) {
        // Ctrl-C discards the current line.
      } catch (EndOfFileException e) {
        return null;
      }
    }
  }

  @Override
  public void close() throws IOException {
    terminal.close();
  }
}
