package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node of an earlier build rejects newer features without applying part of them. */
@Tag("campaign")
@Tag("compatibility")
final class OldNodeTest {

  @TempDir Path directory;

  private final int port = FreePorts.next(1);
  private Process node;

  private void start(Release release) throws IOException {
    String text =
        """
        quoin {
          store { engine = mmap, data = "%s" }
          listeners.main.endpoint = "localhost:%d"
        }
        """
            .formatted(directory.resolve("data"), port);
    Path config = Files.writeString(directory.resolve("node.conf"), text);
    node = release.run(OldNode.class, directory.resolve("node.log"), config.toString());
  }

  @AfterEach
  void stop() {
    node.destroyForcibly();
  }

  @Test
  void nodeOfAnEarlierReleaseRejectsExpiryAndIncrementsAsUnsupported() throws IOException {
    start(Release.FIRST);
    try (Kv kv = connect()) {
      Keyspace keyspace = kv.keyspace("default");
      keyspace.put(utf8("a"), utf8("1"));
      PutOptions expiring = PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1));
      assertUnsupported(() -> keyspace.put(utf8("a"), utf8("2"), expiring));
      assertUnsupported(() -> keyspace.increment(utf8("a"), 1));
      assertUnsupported(() -> keyspace.expiry(utf8("a")));
      assertUnsupported(
          () ->
              keyspace.batch(Batch.builder().put(utf8("a"), utf8("2"), expiring.expiry()).build()));
      assertThat(keyspace.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("1"));
    }
  }

  @Test
  void nodeWithoutChecksOfCountersHasTheirVersionsChecked() throws IOException {
    start(Release.ELEVENTH);
    try (Kv kv = connect()) {
      assertThat(TransferLoad.attemptsBesideACredit(kv)).isEqualTo(2);
      assertThat(kv.keyspace("accounts").increment(utf8("merchant"), 0)).isOne();
    }
    assertThat(node.isAlive()).isTrue();
  }

  private Kv connect() {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("localhost:" + port)
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  private static void assertUnsupported(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KvException.class,
            failure -> {
              assertThat(failure.code()).isEqualTo(ErrorCode.UNSUPPORTED);
              assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
  }
}
