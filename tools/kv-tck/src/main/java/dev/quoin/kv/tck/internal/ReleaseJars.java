package dev.quoin.kv.tck.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the jars of Quoin's earlier releases, for tests that run in a module of its checkout. */
public final class ReleaseJars {
  private static final String SCRIPT = ".ci/release-jars";

  private ReleaseJars() {}

  /**
   * Returns the directory with a release's jars. Blocks to build them if they are not cached.
   *
   * @throws IOException if they cannot be built, as in a shallow clone
   */
  public static Path of(String commit) throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve(SCRIPT)) && root.getParent() != null) {
      root = root.getParent();
    }
    Process script =
        new ProcessBuilder(root.resolve(SCRIPT).toString(), commit)
            .redirectErrorStream(true)
            .start();
    String output = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
    try {
      if (script.waitFor() != 0) {
        throw new IOException(output);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while building " + commit, e);
    }
    return Path.of(output.substring(output.lastIndexOf('\n') + 1));
  }
}
