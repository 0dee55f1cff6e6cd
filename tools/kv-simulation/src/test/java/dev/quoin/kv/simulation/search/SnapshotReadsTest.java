package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.simulation.ClusterStack;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The limits and failures of snapshots and pages. The API search checks what they return. */
@Tag("simulation")
class SnapshotReadsTest {
  private static final Set<String> USERS = Set.of("users");
  private static final Bytes KEY = utf8("user:1");

  @TempDir Path directory;

  enum Subject {
    EMBEDDED,
    NETTY,
    GRPC,
    CLUSTER
  }

  private Stack open(Subject subject) {
    Stack stack =
        switch (subject) {
          case EMBEDDED -> new EmbeddedStack(new MmapEngineFactory(), directory);
          case NETTY -> new NodeStack(NettyTransport.NAME, directory);
          case GRPC -> new NodeStack(GrpcTransport.NAME, directory);
          case CLUSTER -> new ClusterStack(1);
        };
    stack.kv().keyspace("users").put(KEY, utf8("Alice"));
    return stack;
  }

  private static boolean assertFails(ErrorCode code, String text, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(text);
    return true;
  }

  @Test
  void putThatTheMemoryBudgetRejectsEndsNoSnapshot() {
    MmapOptions options = MmapOptions.builder(directory).indexMemoryBytes(1 << 20).build();
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(options))) {
      Keyspace users = kv.keyspace("users");
      users.put(KEY, utf8("Alice"));
      ThrowingCallable fill =
          () -> IntStream.range(0, 100_000).forEach(i -> users.put(utf8("new:" + i), KEY));

      long count =
          kv.read(
              USERS,
              view -> {
                assertFails(ErrorCode.NO_SPACE, "index-memory-bytes", fill);
                return view.count("users", KeyRange.all());
              });

      assertThat(count).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void snapshotEndsAfterItsLifetime(Subject subject) {
    try (Stack stack = open(subject)) {
      stack
          .kv()
          .read(
              USERS,
              Duration.ofSeconds(2),
              view -> {
                assertThat(view.get("users", KEY)).isPresent();
                stack.advance(Duration.ofSeconds(3));
                return assertFails(
                    ErrorCode.HISTORY_GONE, "lifetime", () -> view.get("users", KEY));
              });
    }
  }

  @ParameterizedTest
  @EnumSource
  void entryThatExpiresLaterStaysInTheView(Subject subject) {
    try (Stack stack = open(subject)) {
      Keyspace users = stack.kv().keyspace("users");
      users.expire(KEY, Expiry.after(Duration.ofSeconds(2)));
      Optional<Instant> expiry = users.expiry(KEY);
      stack
          .kv()
          .read(
              USERS,
              view -> {
                stack.advance(Duration.ofSeconds(10));
                assertThat(users.get(KEY)).isEmpty();
                assertThat(view.count("users", KeyRange.all())).isEqualTo(1);
                return assertThat(view.expiry("users", KEY)).isPresent().isEqualTo(expiry);
              });
    }
  }

  @ParameterizedTest
  @EnumSource
  void misuseOfAViewIsRejected(Subject subject) {
    try (Stack stack = open(subject)) {
      Kv kv = stack.kv();
      assertFails(
          ErrorCode.INVALID_ARGUMENT,
          "pass other to read",
          () -> kv.read(USERS, view -> view.get("other", KEY)));
      assertFails(ErrorCode.INVALID_ARGUMENT, "at least one", () -> kv.read(Set.of(), view -> 1));
      assertFails(
          ErrorCode.INVALID_ARGUMENT,
          "1 hour",
          () -> kv.read(USERS, Duration.ofDays(1), view -> 1));
      Stream<Entry> escaped = kv.read(USERS, view -> view.stream("users", Scan.all()));
      assertThatIllegalStateException()
          .isThrownBy(escaped::toList)
          .withMessageContaining("has ended");
    }
  }

  @ParameterizedTest
  @EnumSource
  void keyspaceThatIsCreatedLaterStaysEmpty(Subject subject) {
    try (Stack stack = open(subject)) {
      Kv kv = stack.kv();
      kv.read(
          Set.of("users", "later"),
          view -> {
            assertThat(kv.keyspaces()).doesNotContain("later");
            kv.keyspace("later").put(KEY, KEY);
            return assertThat(view.get("later", KEY)).isEmpty();
          });
    }
  }

  @Test
  void viewOfAnotherStoreAndADroppedKeyspaceAreReported() {
    try (EmbeddedKv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("a"))));
        Kv other = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("b"))))) {
      kv.keyspace("users").put(KEY, KEY);
      var foreign = other.keyspace("users").typed(Codec.utf8(), Codec.utf8());
      kv.read(
          USERS,
          view -> {
            assertFails(ErrorCode.INVALID_ARGUMENT, "another store", () -> foreign.in(view));
            kv.dropKeyspace("users");
            kv.keyspace("users").put(KEY, KEY);
            return assertFails(ErrorCode.NOT_FOUND, "dropped", () -> view.get("users", KEY));
          });
    }
  }

  /** Opens views inside each other, and runs a step in each. */
  private static boolean nest(Kv kv, int depth, Consumer<ReadView> step) {
    return depth == 0
        || kv.read(
            USERS,
            view -> {
              step.accept(view);
              return nest(kv, depth - 1, step);
            });
  }

  @Test
  void numberOfNestedSnapshotsIsLimited() {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      kv.keyspace("users").put(KEY, KEY);
      assertFails(ErrorCode.OVERLOADED, "256 snapshots", () -> nest(kv, 257, view -> {}));
      assertThat(nest(kv, 256, view -> {})).isTrue();
    }
  }

  @Test
  void restartOfItsNodesEndsASnapshot() {
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), 1)) {
      Kv kv = cluster.client();
      kv.keyspace("users").put(KEY, KEY);
      kv.read(
          USERS,
          view -> {
            cluster.nodes().forEach(cluster::kill);
            cluster.nodes().forEach(cluster::restart);
            assertThat(kv.keyspace("users").get(KEY)).isPresent();
            return assertFails(ErrorCode.HISTORY_GONE, "restarted", () -> view.get("users", KEY));
          });
    }
  }

  static List<StorageEngineFactory> engines() {
    return List.of(new MmapEngineFactory(), new RocksEngineFactory(), new LmdbEngineFactory());
  }

  @Tag("campaign")
  @ParameterizedTest
  @MethodSource("engines")
  void snapshotsGiveWayBeforeAWriteIsRejected(StorageEngineFactory factory) {
    FileStore smallDisk =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) {
            return Math.max(0, (300L << 20) - size(directory.toFile()));
          }

          private long size(File file) {
            File[] children = file.listFiles();
            return children == null
                ? file.length()
                : Stream.of(children).mapToLong(this::size).sum();
          }
        };
    Platform platform = Platform.system().withFiles(smallDisk);
    try (Kv kv =
        EmbeddedKv.open(factory.open(directory, platform, StorageListener.NONE, Map.of()))) {
      SplittableRandom random = new SplittableRandom(1);
      List<ReadView> views = new ArrayList<>();
      kv.keyspace("users").put(KEY, KEY);
      nest(
          kv,
          20,
          view -> {
            views.add(view);
            for (int i = 0; i < 200; i++) {
              byte[] value = new byte[100 << 10];
              random.nextBytes(value);
              kv.keyspace("users").put(utf8("key" + i), Bytes.copyOf(value));
            }
            if (views.size() == 20) {
              assertFails(ErrorCode.HISTORY_GONE, "space", () -> views.get(0).get("users", KEY));
            }
          });
    }
  }

  @Test
  void changedPageTokenIsRejectedAndCannotLeaveItsRange() {
    try (Stack stack = open(Subject.EMBEDDED)) {
      Keyspace users = stack.kv().keyspace("users");
      Stream.of("a1", "a2", "b1", "b2").forEach(key -> users.put(utf8(key), KEY));
      Scan scan = Scan.prefix(utf8("b"));
      String token = users.page(scan, 1, null).nextToken().orElseThrow();
      List<String> wrong =
          new ArrayList<>(List.of(token + "A", token + "=", "%", token.substring(1)));
      wrong.add(users.page(Scan.prefix(utf8("a")), 1, null).nextToken().orElseThrow());
      wrong.add(users.page(scan.reversed(), 1, null).nextToken().orElseThrow());
      for (int i = 0; i < token.length(); i++) {
        wrong.add(token.substring(0, i) + (char) (token.charAt(i) ^ 1) + token.substring(i + 1));
      }

      assertThat(token).matches("[\\w-]+");
      wrong.forEach(each ->
          assertFails(ErrorCode.INVALID_ARGUMENT, "page token", () -> users.page(scan, 1, each)));
      assertFails(ErrorCode.INVALID_ARGUMENT, "limit", () -> users.page(scan.limit(1), 1, null));
      users.delete(utf8("b1"));
      assertThat(users.async().page(scan, 1, token).join()).isEqualTo(users.page(scan, 1, token));
      assertThat(users.page(scan, 1, token).entries())
          .extracting(Entry::key)
          .containsExactly(utf8("b2"));
    }
  }
}
