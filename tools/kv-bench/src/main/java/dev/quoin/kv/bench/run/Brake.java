package dev.quoin.kv.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Pauses and resumes another process, so that its background threads get no time while others are
 * measured. Windows has no signal for that, so there the process keeps running.
 */
public final class Brake implements AutoCloseable {
  /**
   * One shell sends all signals, because starting a process for each would take as long as a turn.
   * If this JVM is killed, the shell's input ends, and it leaves no process paused for ever.
   */
  private static final String SCRIPT =
      "trap '' PIPE; while read signal; do kill -$signal $0; echo; done; kill -CONT $0";

  private final @Nullable Process shell;

  public Brake(Process process) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", SCRIPT, Long.toString(process.pid()))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    shell = File.separatorChar == '/' ? builder.start() : null;
  }

  public void pause() throws IOException {
    send("STOP");
  }

  public void resume() throws IOException {
    send("CONT");
  }

  private void send(String signal) throws IOException {
    if (shell != null) {
      shell.outputWriter(UTF_8).append(signal + "\n").flush();
      var _ = shell.inputReader(UTF_8).readLine();
    }
  }

  @Override
  public void close() {
    if (shell != null) {
      shell.destroyForcibly().onExit().join();
    }
  }
}
