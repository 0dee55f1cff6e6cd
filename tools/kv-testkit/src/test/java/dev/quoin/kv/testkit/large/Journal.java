package dev.quoin.kv.testkit.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The rounds and calls of a search, in files so that they survive a crash. Thread-safe. */
final class Journal implements AutoCloseable {
  private static final String ROUNDS = "rounds.log";
  private static final String CALLS = "calls.log";

  private final long began = System.nanoTime();
  private final PrintStream rounds;
  private final PrintStream calls;

  Journal(Path directory) {
    try {
      rounds = new PrintStream(Files.newOutputStream(directory.resolve(ROUNDS)), true, UTF_8);
      calls = new PrintStream(Files.newOutputStream(directory.resolve(CALLS)), true, UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the end of the journal in a directory. */
  static String report(Path directory) {
    return "--- last rounds%n%s--- last calls%n%s"
        .formatted(
            Child.tail(directory.resolve(ROUNDS), 12), Child.tail(directory.resolve(CALLS), 12));
  }

  void round(String text) {
    rounds.println(stamped(text));
  }

  void call(String text) {
    calls.println(stamped(text));
  }

  private String stamped(String text) {
    return "%6.1f s  %s".formatted((System.nanoTime() - began) / 1e9, text);
  }

  @Override
  public void close() {
    rounds.close();
    calls.close();
  }
}
