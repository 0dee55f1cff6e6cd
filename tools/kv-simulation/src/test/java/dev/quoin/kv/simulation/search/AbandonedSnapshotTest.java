package dev.quoin.kv.simulation.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standalone node has room for one more snapshot exactly when it has ended one. */
@Tag("simulation")
class AbandonedSnapshotTest {
  private static final int MAX_OPEN = 128;
  private static final Duration LIFETIME = Duration.ofHours(1);
  private static final Duration STEP = Duration.ofMillis(250);

  @TempDir Path directory;

  /** Opens a snapshot that is never renewed, as a client of an earlier release does. */
  private static boolean tryOpen(KvClient client) {
    var parts = List.of(new Request.OpenSnapshot.Part("users", KeyRange.all()));
    try {
      ForwardingStore.behind(client)
          .submit(
              new Request.OpenSnapshot(parts, LIFETIME.toMillis()),
              LIFETIME.toNanos(),
              Decoders.RESPONSE)
          .join();
      return true;
    } catch (CompletionException e) {
      assertThat(((KvException) e.getCause()).code()).isEqualTo(ErrorCode.OVERLOADED);
      return false;
    }
  }

  private static void awaitRenewals(KvClient client) {
    assertThatNoException()
        .isThrownBy(() -> Awaits.until(() -> client.status().callsInFlight() == 0));
  }

  @ParameterizedTest
  @ValueSource(strings = {NettyTransport.NAME, GrpcTransport.NAME})
  void snapshotLastsAsLongAsItsClient(String transport) throws Exception {
    try (NodeStack node = new NodeStack(transport, directory);
        KvClient other = node.clientWithoutRetries()) {
      KvClient client = (KvClient) node.kv();
      client.keyspace("users").put(Bytes.utf8("ann"), Bytes.EMPTY);
      for (int i = 1; i < MAX_OPEN; i++) {
        assertThat(tryOpen(other)).isTrue();
      }

      client.read(
          Set.of("users"),
          LIFETIME,
          view -> {
            for (int i = 0; i < 200; i++) {
              node.advance(STEP);
              assertThat(tryOpen(other)).isFalse();
              awaitRenewals(client);
            }
            assertThat(view.count("users", KeyRange.all())).isEqualTo(1);
            client.close();
            return true;
          });

      long closedMillis = node.nowMillis();
      Awaits.until(() -> {
        node.advance(STEP);
        return tryOpen(other);
      });
      assertThat(node.nowMillis() - closedMillis).isLessThan(LIFETIME.toMillis() / 2);
      assertThat(tryOpen(other)).isFalse();
    }
  }
}
