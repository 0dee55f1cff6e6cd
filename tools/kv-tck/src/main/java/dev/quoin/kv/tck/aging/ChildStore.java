package dev.quoin.kv.tck.aging;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** An embedded store in a child JVM, whose main method calls {@link StoreHost#serve}. */
public final class ChildStore implements AgingSubject, AutoCloseable {
  private static final int LOG_LINES = 60;

  private final List<String> command;
  private final Path log;
  private Process process;
  private int crashes;
  private long done;

  /** Starts the child, which appends its standard error to {@code log}. */
  public ChildStore(List<String> command, Path log) throws IOException {
    this.command = List.copyOf(command);
    this.log = log;
    this.process = start();
  }

  private Process start() throws IOException {
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  @Override
  public void load() throws IOException {
    open();
    call(StoreHost.Request.LOAD.name());
  }

  @Override
  public Timing run(long from, long to) throws IOException {
    long[] reply = call(StoreHost.Request.RUN + " " + from + " " + to);
    done = to;
    return new Timing(reply[0], reply[1], reply[2], reply[3]);
  }

  @Override
  public Footprint inspect(long steps) throws IOException {
    return Footprint.of(call(StoreHost.Request.INSPECT + " " + steps));
  }

  @Override
  public Duration crash() throws IOException {
    close();
    process = start();
    crashes++;
    return open();
  }

  private Duration open() throws IOException {
    return Duration.ofNanos(call(crashes + " " + done)[0]);
  }

  @Override
  public void finish() throws IOException {
    call(StoreHost.Request.CLOSE.name());
  }

  private long[] call(String request) throws IOException {
    // A PrintWriter ignores a broken pipe, which the missing reply then reports with its cause.
    new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true).println(request);
    BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(StoreHost.REPLY)) {
        return Stream.of(line.split(" ", -1)).skip(1).mapToLong(Long::parseLong).toArray();
      }
      Files.writeString(log, line + "\n", StandardOpenOption.APPEND);
    }
    int status = awaitExit();
    List<String> all = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
    List<String> tail = all.subList(Math.max(0, all.size() - LOG_LINES), all.size());
    throw new AssertionError(
        "the store's process exited with code %s:\n%s".formatted(status, String.join("\n", tail)));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    var _ = awaitExit();
  }

  private int awaitExit() {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while the store's process was exiting", e);
    }
  }
}
