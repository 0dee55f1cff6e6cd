package dev.quoin.kv.cli.data;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kv lock}, which runs a command while it holds a lock. */
@Tag("integration")
class LockCommandTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();
  private Node node;
  private Kv client;
  private String endpoint;

  @BeforeEach
  void start() {
    node = TestNodes.standalone(directory.resolve("data"));
    endpoint = node.endpoints().get("main").toString();
    client = TestNodes.client(node);
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private Answer lock(String options, String script) {
    return kv.run(
        "lock", "billing", "--endpoints", endpoint, options.split(" "), "--", "sh", "-c", script);
  }

  private boolean isFree() {
    try (Lease lease = client.lease(TIMEOUT)) {
      return lease.lock("billing").tryLock().isPresent();
    }
  }

  @Test
  void lockCommandGivesItsSubprocessAFencingTokenAndReturnsItsExitCode() throws IOException {
    Path seen = directory.resolve("seen");
    assertThat(lock("--ttl 5s", "echo $KV_LOCK_TOKEN >> " + seen + "; exit 9").code()).isEqualTo(9);
    assertThat(lock("--ttl 5s", "echo $KV_LOCK_TOKEN >> " + seen).code()).isZero();
    assertThat(Files.readAllLines(seen).stream().map(Long::valueOf).toList())
        .hasSize(2)
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(isFree()).isTrue();
  }

  @Test
  void lockCommandDoesNotStartItsSubprocessWhenAcquiringTheLockTimesOut() {
    Path seen = directory.resolve("seen");
    try (Lease lease = client.lease(TIMEOUT);
        Hold hold = lease.lock("billing").lock(TIMEOUT)) {
      Answer late = lock("--wait 100ms", "touch " + seen);
      assertThat(hold.isValid()).isTrue();
      assertThat(late.code()).isEqualTo(3);
      assertThat(late.err()).startsWith("kv: timed out after PT0.1S waiting for lock billing");
    }
    assertThat(seen).doesNotExist();
  }

  @Test
  void lockCommandReleasesTheLockWhenItsSubprocessCannotStart() {
    Answer none = kv.run("lock", "billing", "--endpoints", endpoint, "--", "no-such-program");
    assertThat(none.code()).isEqualTo(2);
    assertThat(none.err()).contains("no-such-program");
    assertThat(isFree()).isTrue();
  }

  @Test
  void lockCommandStopsItsSubprocessWhenTheLockIsLost() throws Exception {
    Path seen = directory.resolve("seen");
    CompletableFuture<Answer> answer =
        CompletableFuture.supplyAsync(
            () -> lock("--ttl 300ms", "touch " + seen + "; exec sleep 600"));
    Awaits.until("the command to run", () -> Files.exists(seen));
    client.keyspace("locks").deleteRange(KeyRange.prefix(utf8("lock:{billing}/")));
    assertThat(answer.join().code()).isEqualTo(6);
    assertThat(answer.join().err()).contains("the lock was lost").contains("sh was stopped");
  }

  @Test
  void lockCommandStopsItsSubprocessAndReleasesTheLockOnSigterm() throws Exception {
    Path seen = directory.resolve("seen");
    Path ended = directory.resolve("ended");
    Path err = directory.resolve("err");
    String script =
        "trap 'touch %s; exit 0' TERM; touch %s; while :; do sleep 0.1; done"
            .formatted(ended, seen);
    Process process =
        new ProcessBuilder(
                NodeProcess.command(
                    "lock", "billing", "--endpoints", endpoint, "--", "sh", "-c", script))
            .redirectError(err.toFile())
            .start();
    Awaits.until("the command to run", () -> Files.exists(seen) || !process.isAlive());
    assertThat(seen).as("%s", Files.readString(err)).exists();
    assertThat(isFree()).isFalse();
    process.destroy();
    assertThat(process.waitFor()).as("%s", Files.readString(err)).isEqualTo(143);
    assertThat(ended).exists();
    assertThat(isFree()).isTrue();
  }

  @Test
  void waitingLockCommandRemovesItselfFromTheLockQueueOnSigterm() throws Exception {
    try (Lease lease = client.lease(TIMEOUT);
        Hold hold = lease.lock("billing").lock(TIMEOUT)) {
      Process process =
          new ProcessBuilder(
                  NodeProcess.command("lock", "billing", "--endpoints", endpoint, "--", "true"))
              .redirectError(Redirect.DISCARD)
              .start();
      KeyRange queue = KeyRange.prefix(utf8("lock:{billing}/"));
      Awaits.until(
          "the process to queue for the lock", () -> client.keyspace("locks").count(queue) == 2);
      process.destroy();
      assertThat(process.waitFor()).isEqualTo(143);
      assertThat(client.keyspace("locks").count(queue)).isOne();
      assertThat(hold.isValid()).isTrue();
    }
  }
}
