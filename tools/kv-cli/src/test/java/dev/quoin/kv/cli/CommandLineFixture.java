package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.stream.Stream;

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

  /** Runs a command. An argument that is an array contributes each of its elements. */
  public Answer run(Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        Main.run(
            new Terminal(
                input,
                new PrintStream(out, false, UTF_8),
                new PrintStream(err, true, UTF_8),
                false,
                false),
            words(arguments));
    return new Answer(code, Bytes.copyOf(out.toByteArray()), err.toString(UTF_8));
  }

  /** Runs a command and asserts that it exits with code 0. */
  public Answer succeed(Object... arguments) {
    Answer answer = run(arguments);
    assertThat(answer.code()).as(answer.err()).isZero();
    return answer;
  }

  /** Runs a command on a terminal that the test provides, and returns its exit code. */
  public static int runOn(Terminal terminal, Object... arguments) {
    return Main.run(terminal, words(arguments));
  }

  private static String[] words(Object[] arguments) {
    return Stream.of(arguments)
        .flatMap(each ->
            each instanceof Object[] all ? Stream.of(words(all)) : Stream.of(each.toString()))
        .toArray(String[]::new);
  }
}
