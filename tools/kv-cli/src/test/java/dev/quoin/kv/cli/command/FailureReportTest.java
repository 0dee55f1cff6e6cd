package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ServiceConfigurationError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each failure gives users one line of advice, and scripts an exit code. */
class FailureReportTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Terminal terminal =
      new Terminal(
          InputStream.nullInputStream(),
          new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
          new PrintStream(err, true, UTF_8),
          true,
          true);

  private void assertReported(Throwable failure, int code, String... parts) {
    err.reset();
    assertThat(FailureReport.print(failure, terminal)).isEqualTo(code);
    assertThat(err.toString(UTF_8)).startsWith("kv: ").endsWith("\n").contains(parts);
    assertThat(err.toString(UTF_8).lines()).hasSize(1);
  }

  private static KvException notApplied(ErrorCode code) {
    return KvException.notApplied(code, "the detail");
  }

  @Test
  void cliMapsEachKindOfFailureToAOneLineMessageAndAnExitCode() {
    assertReported(notApplied(ErrorCode.NO_SPACE), 3, "free some space");
    assertReported(notApplied(ErrorCode.DEADLINE_EXCEEDED), 3, "a longer --timeout");
    assertReported(notApplied(ErrorCode.SESSION_EXPIRED), 3, "run the command again");
    assertReported(notApplied(ErrorCode.DAMAGED), 5, "restore the data");
    assertReported(notApplied(ErrorCode.IO_ERROR), 3, "check the disk");
    assertReported(notApplied(ErrorCode.UNAVAILABLE), 3, "the detail\n");
    assertReported(
        KvException.notApplied(ErrorCode.UNAVAILABLE, "no listener", new ConnectException()),
        3,
        "start a local cluster with 'kv dev'");
    assertReported(
        KvException.inDoubt(ErrorCode.UNAVAILABLE, "gone", new IOException()),
        4,
        "check before retrying");
    assertReported(new AccessDeniedException("f"), 3, "cannot access f", "permissions");
    assertReported(new FileSystemException("f", null, "odd"), 3, "f: odd");
    assertReported(new IOException("broken\npipe"), 3, "broken pipe", "check the disk");
    assertReported(new OutOfMemoryError(), 3, "KV_JAVA_OPTS=-Xmx4g");
    assertReported(new UnsatisfiedLinkError("no x"), 3, "no x", "-Djava.io.tmpdir=DIR");
    assertReported(new IllegalStateException("odd"), 3, "KV_STACKTRACE=1");
    assertReported(new UsageException("--x: 1 (expected: 2)"), 2, "--x: 1 (expected: 2)\n");
  }

  @Test
  void adviceForAPortFollowsTheCauseAndNotTheMessage() {
    assertReported(
        KvException.notApplied(ErrorCode.IN_USE, "taken", new BindException()), 3, "another port");
    assertReported(KvException.notApplied(ErrorCode.IN_USE, "cannot listen"), 3, "listen\n");
  }

  @Test
  void progressAndHintsArePrintedToStandardError() {
    Progress progress = new Progress(terminal, "acknowledged", 200);
    progress.at(50, 100);
    progress.end(100);
    assertThat(err.toString(UTF_8)).contains("100 %", "acknowledged 100");
    err.reset();
    HintPrinter hints = new HintPrinter(terminal);
    hints.hint("something odd");
    hints.tailCut("log", 7);
    hints.indexMemoryLow(1_500, 2_000);
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "kv: hint: something odd",
            "kv: hint: truncated 7 unacknowledged bytes from log",
            "kv: hint: the index uses 1,500 of 2,000 available bytes; increase the heap with"
                + " KV_JAVA_OPTS");
  }

  @Test
  void missingClassIsBlamedOnTheClassPath() {
    Throwable missing =
        new NoClassDefFoundError("org/sqlite/JDBC")
            .initCause(new ClassNotFoundException("org.sqlite.JDBC"));
    for (Throwable failure :
        new Throwable[] {
          missing,
          new ExceptionInInitializerError(missing),
          new ServiceConfigurationError("x", missing)
        }) {
      assertReported(failure, 3, "class org.sqlite.JDBC is not on the class path", "KV_CLASSPATH");
      assertThat(err.toString(UTF_8)).doesNotContain("noexec");
    }
    assertReported(new NoSuchMethodError("Driver.connect"), 3, "Driver.connect", "KV_CLASSPATH");
    assertReported(
        new ServiceConfigurationError("Provider Mine not found"), 3, "Mine", "KV_CLASSPATH");
  }

  @Test
  void mistypedEntriesOfTheClassPathAreNamed(@TempDir Path directory) {
    String typo = directory.resolve("engin.jar").toString();
    String all = File.separator + "*";

    ClassPath.warnOfMissingEntries(
        String.join(
            File.pathSeparator, directory.toString(), typo, "", directory + all, typo + all),
        terminal);

    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "kv: warning: " + typo + " in KV_CLASSPATH does not exist",
            "kv: warning: " + typo + all + " in KV_CLASSPATH does not exist");
  }
}
