package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

/** What people are told, and scripts: one line that says what to do, and an exit code. */
class FailuresTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Terminal watched =
      new Terminal(
          InputStream.nullInputStream(),
          new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
          new PrintStream(err, true, UTF_8),
          true,
          true);

  private void assertTold(Throwable failure, int code, String... parts) {
    err.reset();
    assertThat(Failures.report(failure, watched)).isEqualTo(code);
    assertThat(err.toString(UTF_8)).startsWith("kv: ").endsWith("\n").contains(parts);
    assertThat(err.toString(UTF_8).lines()).hasSize(1);
  }

  private static KvException refusal(ErrorCode code) {
    return KvException.notApplied(code, "what was found");
  }

  @Test
  void eachFailureSaysWhatToDo() {
    assertTold(refusal(ErrorCode.NO_SPACE), 3, "free some space");
    assertTold(refusal(ErrorCode.DEADLINE_EXCEEDED), 3, "a longer --timeout");
    assertTold(refusal(ErrorCode.SESSION_EXPIRED), 3, "run the command again");
    assertTold(refusal(ErrorCode.DAMAGED), 5, "restore the data");
    assertTold(refusal(ErrorCode.IO_ERROR), 3, "check the disk");
    assertTold(refusal(ErrorCode.UNAVAILABLE), 3, "what was found\n");
    assertTold(
        KvException.notApplied(ErrorCode.UNAVAILABLE, "nobody there", new ConnectException()),
        3,
        "start a local cluster with 'kv dev'");
    assertTold(
        KvException.inDoubt(ErrorCode.UNAVAILABLE, "gone", new IOException()),
        4,
        "check before retrying");
    assertTold(new AccessDeniedException("f"), 3, "cannot access f", "permissions");
    assertTold(new FileSystemException("f", null, "odd"), 3, "f: odd");
    assertTold(new IOException("broken\npipe"), 3, "broken pipe", "check the disk");
    assertTold(new OutOfMemoryError(), 3, "KV_JAVA_OPTS=-Xmx4g");
    assertTold(new UnsatisfiedLinkError("no x"), 3, "no x", "-Djava.io.tmpdir=DIR");
    assertTold(new IllegalStateException("odd"), 3, "KV_STACKTRACE=1");
    assertTold(new UsageException("--x: 1 (expected: 2)"), 2, "--x: 1 (expected: 2)\n");
  }

  @Test
  void longWorkAndHintsAreShownWhereErrorsGo() {
    Progress progress = new Progress(watched, "acknowledged", 200);
    progress.at(50, 100);
    progress.end(100);
    assertThat(err.toString(UTF_8)).contains("100 %", "acknowledged 100");
    err.reset();
    HintPrinter hints = new HintPrinter(watched);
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
}
