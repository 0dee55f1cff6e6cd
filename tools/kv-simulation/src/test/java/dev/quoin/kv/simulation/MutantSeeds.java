package dev.quoin.kv.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file with the seed that last caught each mutant, as lines of a seed, a space and a name. */
final class MutantSeeds {
  private static final Path FILE = Path.of("mutant-seeds.txt");

  private final List<String> lines;

  MutantSeeds() {
    try {
      lines = new ArrayList<>(Files.readAllLines(FILE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns 1 for a new mutant. */
  long of(String mutant) {
    int at = indexOf(mutant);
    return at < 0 ? 1 : Long.parseLong(lines.get(at).split(" ", 2)[0]);
  }

  /** Saves a seed, if {@code -Dquoin.mutants.write=true} allows a test to change the sources. */
  void record(String mutant, long seed) {
    if (!Boolean.getBoolean("quoin.mutants.write")) {
      return;
    }
    int at = indexOf(mutant);
    if (at < 0) {
      lines.add(seed + " " + mutant);
    } else {
      lines.set(at, seed + " " + mutant);
    }
    try {
      Files.writeString(FILE, String.join("\n", lines) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int indexOf(String mutant) {
    return lines.stream().map(line -> line.replaceFirst("^\\d+ ", "")).toList().indexOf(mutant);
  }
}
