package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;

/** Runs commands in this process and captures their output. */
public final class CommandLineFixture {
  private InputStream input = InputStream.nullInputStream();

  /** The exit code and output of a command. */
  public record Answer(int code, Bytes bytes, String err) {
    public String out() {
      return bytes.toUtf8();
    }
  }

  public CommandLineFixture withInput(String text) {
    return withInput(new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  public CommandLineFixture withInput(InputStream in) {
    input = in;
    return this;
  }

  public Answer run(Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    String[] words = new String[arguments.length];
    for (int i = 0; i < words.length; i++) {
      words[i] = arguments[i].toString();
    }
    int code =
        Main.run(
            new Terminal(
                input,
                new PrintStream(out, false, UTF_8),
                new PrintStream(err, true, UTF_8),
                false,
                false),
            words);
    return new Answer(code, Bytes.copyOf(out.toByteArray()), err.toString(UTF_8));
  }

  /** Runs a command on a terminal that the test provides, and returns its exit code. */
  public static int runOn(Terminal terminal, String... arguments) {
    return Main.run(terminal, arguments);
  }
}
