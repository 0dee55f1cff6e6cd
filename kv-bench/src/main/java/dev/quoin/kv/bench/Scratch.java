package dev.quoin.kv.bench;

import dev.quoin.kv.bench.workload.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A new directory for child processes, which is removed on closing and on Ctrl-C. */
public final class Scratch implements AutoCloseable {
  private final Path path;
  private final Thread hook = new Thread(this::abort);

  private Scratch(Path path) {
    this.path = path;
  }

  /** Makes one in a directory, or in the current one if that is null. */
  public static Scratch in(@Nullable Path parent) throws IOException {
    Scratch scratch;
    try {
      scratch = new Scratch(Directories.temporary(parent));
    } catch (IOException e) {
      throw new IOException(
          "cannot make a directory for the data (" + e + "); choose another with --data", e);
    }
    Runtime.getRuntime().addShutdownHook(scratch.hook);
    return scratch;
  }

  /** Returns where it is. */
  public Path path() {
    return path;
  }

  private void abort() {
    List<ProcessHandle> children = ProcessHandle.current().children().toList();
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    children.forEach(child -> child.onExit().join());
    try {
      remove();
    } catch (IOException | UncheckedIOException e) {
      System.err.println("cannot remove " + path + ": " + e);
    }
  }

  private synchronized void remove() throws IOException {
    Directories.remove(path);
  }

  @Override
  public void close() throws IOException {
    remove();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // This process is ending, and the hook runs already.
    }
  }
}
