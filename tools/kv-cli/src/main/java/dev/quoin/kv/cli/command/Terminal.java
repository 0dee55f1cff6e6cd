package dev.quoin.kv.cli.command;

import java.io.BufferedOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.output.WriterOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The standard streams of a command and their capabilities.
 *
 * @param in standard input
 * @param out standard output, buffered; control characters are escaped only on a terminal
 * @param err standard error, flushed after each line
 * @param errIsTerminal whether standard error is a terminal, and so can show a progress bar
 * @param outHasColor whether standard output is a terminal that supports color
 * @param store the store of the enclosing {@code kv shell}, or null outside a shell
 */
public record Terminal(
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean errIsTerminal,
    boolean outHasColor,
    @Nullable ShellStore store) {
  private static final int OUT_BUFFER_BYTES = 1 << 16;

  /**
   * Set by the launcher script, like the next three properties, because the JVM cannot tell whether
   * an individual stream is a terminal.
   */
  private static final String ERR_IS_TERMINAL = "quoin.kv.watched";

  private static final String OUT_IS_TERMINAL = "quoin.kv.shown";
  private static final String IN_IS_TERMINAL = "quoin.kv.typed";
  private static final String OUT_HAS_COLOR = "quoin.kv.coloured";

  /** A longer line would wrap on a small terminal, and could then not be replaced. */
  private static final int MAX_STATUS_LENGTH = 79;

  private static final String ERASE_LINE = "\r\u001b[K";
  private static final String RED = "\u001b[31m";
  private static final String PLAIN = "\u001b[0m";

  /** The file type mask of a Unix file mode ({@code S_IFMT}). */
  private static final int FILE_TYPE_MASK = 0xF000;

  private static final int PIPE = 0x1000;
  private static final int SOCKET = 0xC000;

  public Terminal(
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean errIsTerminal,
      boolean outHasColor) {
    this(in, out, err, errIsTerminal, outHasColor, null);
  }

  /** Returns a copy of this terminal for commands that run inside a shell. */
  public Terminal with(ShellStore shared) {
    return new Terminal(in, out, err, errIsTerminal, outHasColor, shared);
  }

  /** Returns whether both standard input and standard output of this process are terminals. */
  public static boolean isInteractive() {
    return isInputTerminal() && Boolean.getBoolean(OUT_IS_TERMINAL);
  }

  /** Returns whether standard input of this process is a terminal. */
  public static boolean isInputTerminal() {
    return Boolean.getBoolean(IN_IS_TERMINAL);
  }

  /** Returns the name by which the user invoked the program, such as {@code ./kv} in a checkout. */
  public static String commandName() {
    return System.getProperty("quoin.kv.command", "kv");
  }

  /** Returns a terminal for the standard streams of this process. */
  public static Terminal ofProcess() {
    return of(buffered(FileDescriptor.out), new FileOutputStream(FileDescriptor.err));
  }

  /** Like {@link #ofProcess}, for a node, which must stop even if no process reads its output. */
  public static Terminal ofNodeProcess() {
    return of(
        new BufferedOutputStream(AbandonableStream.of(new FileOutputStream(FileDescriptor.out))),
        AbandonableStream.of(new FileOutputStream(FileDescriptor.err)));
  }

  /**
   * Like {@link #ofProcess}, for {@code kv.cmd}, which cannot detect a terminal. The JVM detects
   * one only if neither standard input nor standard output is redirected.
   */
  @SuppressWarnings("SystemConsoleNull") // kv.cmd selects the console that is null without one
  public static Terminal ofWindowsProcess() {
    Console console = System.console();
    if (console == null) {
      return ofProcess();
    }
    System.setProperty(IN_IS_TERMINAL, "true");
    System.setProperty(OUT_IS_TERMINAL, "true");
    return of(
        encoded(FileDescriptor.out, console.charset()),
        encoded(FileDescriptor.err, console.charset()));
  }

  /** Returns a stream that takes UTF-8, and writes the given encoding. */
  private static OutputStream encoded(FileDescriptor stream, Charset encoding) {
    try {
      return WriterOutputStream.builder()
          .setWriter(new OutputStreamWriter(buffered(stream), encoding))
          .setCharset(StandardCharsets.UTF_8)
          .get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static OutputStream buffered(FileDescriptor stream) {
    return new BufferedOutputStream(new FileOutputStream(stream), OUT_BUFFER_BYTES);
  }

  private static Terminal of(OutputStream buffered, OutputStream errors) {
    PrintStream out =
        Boolean.getBoolean(OUT_IS_TERMINAL)
            ? new EscapingPrintStream(buffered, false)
            : new PrintStream(buffered, false, StandardCharsets.UTF_8);
    PrintStream err = new EscapingPrintStream(errors, true);
    return new Terminal(
        System.in,
        out,
        err,
        Boolean.getBoolean(ERR_IS_TERMINAL),
        Boolean.getBoolean(OUT_HAS_COLOR));
  }

  /** Prints a warning to standard output, in red if color is supported. */
  public void alarm(String text) {
    if (outHasColor) {
      EscapingPrintStream.control(out, RED);
      out.print(text);
      EscapingPrintStream.control(out, PLAIN);
    } else {
      out.print(text);
    }
  }

  /**
   * Replaces the current line of standard error, if that is a terminal. Pass an empty text before
   * printing anything else.
   */
  public void showStatus(String text) {
    if (errIsTerminal) {
      EscapingPrintStream.control(err, ERASE_LINE);
      err.print(text.substring(0, Math.min(text.length(), MAX_STATUS_LENGTH)));
      err.flush();
    }
  }

  /** Flushes standard output and returns whether a write to it has failed. */
  public boolean isOutputBroken() {
    return out.checkError();
  }

  /**
   * Returns whether standard output is a pipe or a socket. A write failure is then not an error,
   * because a reader such as {@code head} may have exited early.
   */
  public static boolean isOutputPiped() {
    try {
      int mode = (Integer) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode");
      return (mode & FILE_TYPE_MASK) == PIPE || (mode & FILE_TYPE_MASK) == SOCKET;
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      return false;
    }
  }
}
