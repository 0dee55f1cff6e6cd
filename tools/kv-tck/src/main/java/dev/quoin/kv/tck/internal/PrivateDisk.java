package dev.quoin.kv.tck.internal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A small tmpfs that only a child process sees, and that it can fill. */
public final class PrivateDisk {
  private PrivateDisk() {}

  /**
   * Returns the words that precede the child's command. Skips the test if the current user cannot
   * mount a file system.
   */
  public static List<String> mountCommand(Path directory, long bytes) throws InterruptedException {
    String script = "mount -t tmpfs -o size=" + bytes + " tmpfs \"$0\" && exec \"$@\"";
    List<String> command =
        List.of("unshare", "--map-root-user", "--mount", "sh", "-c", script, directory.toString());
    assumeTrue(succeeds(command), "the current user cannot mount a private file system");
    return command;
  }

  private static boolean succeeds(List<String> mountCommand) throws InterruptedException {
    List<String> command = new ArrayList<>(mountCommand);
    command.add("true");
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false; // unshare is not installed
    }
  }

  /** Writes a file of this length, or until the disk is full. */
  public static void fill(Path file, long bytes) {
    byte[] block = new byte[4096];
    try (OutputStream filler = Files.newOutputStream(file)) {
      for (long written = 0; written < bytes; written += block.length) {
        filler.write(block);
      }
    } catch (IOException full) {
      System.out.println("the disk is full: " + full);
    }
  }
}
