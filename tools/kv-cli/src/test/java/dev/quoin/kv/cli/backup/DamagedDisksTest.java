package dev.quoin.kv.cli.backup;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv recover} on disks with wrong bytes. */
@Tag("integration")
final class DamagedDisksTest {
  private static final int KEYS = 300;

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  /** Random, so that no engine compresses it, and so large that RocksDB has many blocks. */
  private static String value(int number) {
    byte[] bytes = new byte[750];
    new SplittableRandom(number).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static Map<String, String> settings(String engine) {
    return Map.of("QUOIN_CLUSTER_SHARDS", "1", "QUOIN_STORE_ENGINE", engine);
  }

  private void write(String engine, String mode) throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory.resolve("old"), 3, 0, settings(engine))) {
      Object[] remote = {"--endpoints", nodes.endpoints()};
      kv.succeed("pool", "create", "own", "--mode", mode, "--shards", 1, remote);
      kv.succeed("keyspace", "create", "carts", "--pool", "own", remote);
      for (int i = 0; i < KEYS; i++) {
        nodes.client.keyspace("carts").put(utf8("key-%03d".formatted(i)), utf8(value(i)));
      }
      Awaits.until(
          "every replica to apply the writes",
          () -> IntStream.range(0, 3).allMatch(node -> count(nodes.cluster(node)) == KEYS));
    }
  }

  /** Counts the entries of the keyspace in a node's own replica. */
  private static long count(Cluster node) {
    Query all = new Query.Count(2, KeyRange.all());
    Consistency local = node.catalog().isEventual(2) ? Consistency.LOCAL : Consistency.EVENTUAL;
    long deadline = Platform.system().clock().nanos() + Duration.ofSeconds(10).toNanos();
    return ((Response.Counted) node.shard(2).read(all, local, 0, deadline).join().response())
        .count();
  }

  private void damage(String node, int number) throws IOException {
    int changed = 0;
    try (Stream<Path> all = Files.walk(directory.resolve("old/" + node + "/groups"))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
          byte[] start = new byte[(int) Math.min(opened.length(), 8 << 20)];
          opened.readFully(start);
          String text = new String(start, ISO_8859_1);
          String part = value(number).substring(100, 130);
          for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1), changed++) {
            opened.seek(at);
            opened.write('?');
          }
        }
      }
    }
    assertThat(changed).as("copies of the value in the files of " + node).isPositive();
  }

  private String recover(String target, String... nodes) {
    Object[] from =
        Stream.of(nodes)
            .flatMap(node -> Stream.of("--from", directory.resolve("old/" + node)))
            .toArray();
    return kv.succeed(
            "recover", from, "--nodes", "n1", "--yes", "--data", directory.resolve(target))
        .out();
  }

  private List<Integer> missing(String target, String engine) throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory.resolve(target), 1, 0, settings(engine))) {
      Keyspace carts = nodes.client.keyspace("carts");
      return IntStream.range(0, KEYS)
          .filter(i ->
              !carts
                  .get(utf8("key-%03d".formatted(i)))
                  .map(entry -> entry.value().toUtf8())
                  .equals(Optional.of(value(i))))
          .boxed()
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void recoveryTakesEachRangeFromADiskThatHasItAndReportsTheRest(String engine) throws Exception {
    write(engine, "raft");
    damage("n1", 50);
    damage("n2", 200);

    assertThat(recover("both", "n1", "n2")).doesNotContain("may be lost");
    assertThat(missing("both", engine)).isEmpty();

    assertThat(recover("alone", "n1"))
        .contains("may be lost: group 2, keyspace carts")
        .contains(engine.equals("rocks") ? "keys from key-0" : "key key-050");
    assertThat(missing("alone", engine))
        .contains(50)
        .hasSizeLessThan(engine.equals("rocks") ? 40 : 2);
  }

  @Test
  void recoveryMergesTheReadableEntriesOfAnEventualPool() throws Exception {
    write("mmap", "eventual");
    damage("n1", 50);
    damage("n2", 200);

    assertThat(recover("both", "n1", "n2")).doesNotContain("may be lost");

    assertThat(missing("both", "mmap")).isEmpty();
  }

  @Test
  void recoveryPassesOverAReplicaThatIsKnownToDiffer() throws Exception {
    write("mmap", "raft");
    ReplicaDirectory wrong =
        ReplicaDirectory.open(Platform.system().files(), directory.resolve("old/n1/groups/2"));
    try (StorageEngine engine = MmapEngine.open(MmapOptions.at(wrong.engine()))) {
      engine.delete(engine.table(StoreLayout.table(2)), utf8("key-050"), Durability.SYNC);
    }
    wrong.record(1, false);
    assertThat(recover("disputed", "n1"))
        .contains("the replicas differed, and " + wrong.engine() + " is used");
    wrong.markAsDiffering();

    recover("both", "n1", "n2");

    assertThat(missing("both", "mmap")).isEmpty();
    assertThat(recover("alone", "n1")).contains("known to differ");
    assertThat(missing("alone", "mmap")).containsExactly(50);
  }
}
