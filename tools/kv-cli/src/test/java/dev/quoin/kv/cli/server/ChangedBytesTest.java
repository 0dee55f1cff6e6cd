package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real node whose replica gets a wrong byte at random places, before or during its restarts. */
@Tag("campaign")
final class ChangedBytesTest {
  private static final int PLACES = 20;
  private static final int KEYS = 2_000;

  /** The files whose contents no engine reads. */
  private static final String NEVER_READ = "RESERVE|LOG.*|OPTIONS.*|quoin.lock|lock.mdb";

  private static final String PADDING = "x".repeat(200);

  @TempDir Path directory;
  private final long seed = Seeds.next("the changed bytes");
  private final SplittableRandom random = new SplittableRandom(seed);
  private final String[] values = new String[KEYS];
  private volatile boolean isOver;

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void changedByteInAReplicaStopsNoNodeAndFailsNoCall(String engine) throws Exception {
    Map<String, String> settings =
        Map.of("QUOIN_CLUSTER_SHARDS", "1", "QUOIN_STORE_ENGINE", engine);
    try (LocalNodes nodes = new LocalNodes(directory, 3, 0, settings)) {
      Keyspace keyspace = nodes.client.keyspace(Kv.DEFAULT_KEYSPACE);
      Arrays.fill(values, PADDING);
      IntStream.range(0, KEYS)
          .mapToObj(i -> keyspace.async().put(utf8("key-" + i), utf8(PADDING)))
          .toList()
          .forEach(CompletableFuture::join);
      awaitEqual(nodes, () -> true);
      nodes.stop(2);
      CompletableFuture<Void> calls =
          CompletableFuture.runAsync(() -> call(keyspace), Platform.system().scheduler()::execute);
      try {
        for (int place = 0; place <= PLACES && !calls.isDone(); place++) {
          run(nodes, settings, place < PLACES);
        }
      } finally {
        isOver = true;
      }
      calls.join();
    }
  }

  /** Starts the third node, waits until its replica is intact, and stops it. */
  private void run(LocalNodes nodes, Map<String, String> settings, boolean changesAByte)
      throws Exception {
    Path err = directory.resolve("n3.err");
    boolean whileRunning = random.nextInt(3) == 0;
    try (NodeProcess node = NodeProcess.serve(nodes.config(2), settings, err)) {
      awaitEqual(nodes, node::isAlive);
      if (changesAByte && whileRunning) {
        changeAByte();
        awaitEqual(nodes, node::isAlive);
      }
      assertThat(node.isAlive())
          .as("the node runs; it has logged:%n%s", Files.readString(err))
          .isTrue();
      var _ = random.nextBoolean() ? node.kill() : node.stop();
    }
    if (changesAByte && !whileRunning) {
      changeAByte();
    }
  }

  /** A comparison reads every entry, and so finds the damage that no call has met. */
  private static void awaitEqual(LocalNodes nodes, BooleanSupplier isAlive) throws Exception {
    Awaits.until(
        "equal replicas",
        () ->
            !isAlive.getAsBoolean()
                || new CommandLineFixture()
                        .run("shard", "compare", "--endpoints", nodes.endpoints())
                        .code()
                    == 0);
  }

  /** Prefers bytes that are in use: most of a preallocated file is zeros. */
  private void changeAByte() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory.resolve("n3/groups/1"))) {
      files =
          all.filter(Files::isRegularFile)
              .filter(file -> !file.getFileName().toString().matches(NEVER_READ))
              .sorted()
              .toList();
    }
    while (true) {
      Path file = files.get(random.nextInt(files.size()));
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        byte[] start = new byte[(int) Math.min(opened.length(), 4 << 20)];
        opened.readFully(start);
        int[] used = IntStream.range(0, start.length).filter(at -> start[at] != 0).toArray();
        // The few bytes of the small files get a share, but not most of the changes.
        if (used.length > 10_000 || (used.length > 0 && random.nextInt(4) == 0)) {
          int at = used[random.nextInt(used.length)];
          opened.seek(at);
          opened.write(start[at] ^ random.nextInt(1, 256));
          System.out.printf("changed byte %s of %s%n", at, directory.relativize(file));
          return;
        }
      }
    }
  }

  private void call(Keyspace keyspace) {
    SplittableRandom keys = new SplittableRandom(seed);
    while (!isOver) {
      int number = keys.nextInt(KEYS);
      Bytes key = utf8("key-" + number);
      if (keys.nextInt(20) == 0) {
        keyspace.append(key, utf8("+"));
        values[number] += "+";
      }
      Consistency consistency =
          keys.nextBoolean() ? Consistency.LINEARIZABLE : Consistency.SEQUENTIAL;
      assertThat(
              keyspace.get(key, ReadOptions.of(consistency)).map(entry -> entry.value().toUtf8()))
          .as("key %s", number)
          .contains(values[number]);
    }
  }
}
