package dev.quoin.kv.cli.shell;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.LineReader;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.text.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A source of commands for {@code kv shell}. */
public interface ShellInput extends AutoCloseable {
  /** Returns the words of the next command (none for a blank line), or null at the end of input. */
  @Nullable List<String> next() throws IOException;

  /** Returns where the last command started, such as "line 3", or "" for interactive input. */
  default String location() {
    return "";
  }

  @Override
  void close() throws IOException;

  /** Returns an input that reads from a file or a pipe. Quoted text may span lines. */
  static ShellInput of(InputStream in) {
    LineReader lines = new LineReader(in);
    return new ShellInput() {
      private long first;

      @Override
      public @Nullable List<String> next() throws IOException {
        String text = line();
        first = lines.lines();
        List<String> words = text == null ? null : ShellTokenizer.of(text);
        while (text != null && words == null) {
          String more = line();
          if (more == null) {
            throw new UsageException(
                "unclosed quote in the command that starts on line %s".formatted(first));
          }
          text = text + '\n' + more;
          words = ShellTokenizer.of(text);
        }
        return words;
      }

      private @Nullable String line() throws IOException {
        int length = lines.next();
        if (length < 0) {
          return null;
        }
        String text = Utf8.decode(Bytes.copyOf(lines.line(), 0, length));
        if (text == null) {
          throw new UsageException(
              "line %s is not valid UTF-8; write a binary key with --readable"
                  .formatted(lines.lines()));
        }
        return text;
      }

      @Override
      public String location() {
        return "line " + first;
      }

      @Override
      public void close() {}
    };
  }
}
