package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Dumps a keyspace beside transactions that write, refill and delete entries, some of which expire,
 * and loads the file. Each transaction also writes its number, so a copy names the one state of the
 * model that it must equal.
 */
@Tag("integration")
class DumpAndLoadSearchTest {
  private static final int KEYS = 300;

  /** Makes the keyspace several pages long. */
  private static final String PADDING = "-".repeat(20_000);

  private static final Bytes NUMBER = utf8("number");
  private static final Instant FAR = Instant.parse("2900-01-01T00:00:00Z");

  private final CommandLineFixture command = new CommandLineFixture();
  private final SplittableRandom random = new SplittableRandom(Seeds.next("a dump and a load"));

  /** The writes of each transaction. An empty value stands for a delete. */
  private final List<List<FileRecord>> history = Collections.synchronizedList(new ArrayList<>());

  private volatile boolean expires;
  private volatile boolean isOver;
  private int copies;

  @TempDir Path directory;

  @Test
  void copyOfAStandaloneNodeIsOneStateOfTheModel() throws Exception {
    try (Node node = TestNodes.standaloneWithGrpc(directory.resolve("node"));
        KvClient client = TestNodes.client(node)) {
      search(client, "--endpoints", node.endpoints().get("grpc"), "--transport", "grpc");
      checkWithoutSnapshot(client, "--no-snapshot", "--endpoints", node.endpoints().get("main"));
    }
  }

  @Test
  void copyOfAClusterIsOneStateOfTheModel() throws Exception {
    try (LocalNodes nodes = new LocalNodes(directory.resolve("nodes"), 3, 0, Map.of())) {
      Object[] cluster = {"--endpoints", nodes.endpoints()};
      search(nodes.client, cluster);

      command.succeed("pool", "create", "loose", "--mode", "eventual", "--shards", 2, cluster);
      command.succeed("keyspace", "create", "tokens", "--pool", "loose", cluster);
      checkWithoutSnapshot(nodes.client, cluster);
      assertThat(command.run("dump", "--keyspace", "tokens", "--snapshot", cluster).err())
          .contains("--no-snapshot");
    }
  }

  private void checkWithoutSnapshot(Kv kv, Object... options) throws Exception {
    kv.keyspace("tokens").put(utf8("a"), utf8("1"), PutOptions.ALWAYS.expiresAt(FAR));
    kv.keyspace("tokens").put(utf8("b"), utf8("2"));
    kv.keyspace("tokens").put(utf8("c"), utf8("3"));
    kv.keyspace("tokens").delete(utf8("c"));
    String expected =
        "{\"key\":\"a\",\"value\":\"1\",\"expires\":\"%s\"}\n{\"key\":\"b\",\"value\":\"2\"}\n"
            .formatted(FAR);
    Awaits.until(() ->
        command
            .succeed("dump", "--keyspace", "tokens", "--format", "json", options)
            .out()
            .equals(expected));
  }

  private void search(Kv kv, Object... store) throws Exception {
    SplittableRandom ofWriter = random.split();
    while (history.size() < KEYS / 4) {
      commit(kv, ofWriter);
    }
    CompletableFuture<?> writer =
        CompletableFuture.runAsync(() -> {
          while (!isOver) {
            commit(kv, ofWriter);
          }
        });
    try {
      for (String format : List.of("tsv", "csv", "jsonl")) {
        assertThat(copy(format, store)).as(format).isTrue();
      }
      expires = true;
      for (int round = 0; round < Seeds.rounds(5); round++) {
        copy(random.nextBoolean() ? "tsv" : "csv", store);
        assertThat(copy("jsonl", store)).isTrue();
      }
      Awaits.until(() -> !copy("tsv", store));
    } finally {
      isOver = true;
      writer.join();
    }
  }

  private void commit(Kv kv, SplittableRandom random) {
    Map<Bytes, FileRecord> writes = new HashMap<>();
    writes.put(NUMBER, new FileRecord(NUMBER, utf8(String.valueOf(history.size()))));
    for (int i = 0; i < 8; i++) {
      Bytes key = utf8("key" + random.nextInt(KEYS));
      Instant soon =
          Instant.now().truncatedTo(ChronoUnit.MILLIS).plusMillis(random.nextInt(1, 1_500));
      Expiry expiry =
          switch (expires ? random.nextInt(3) : 0) {
            case 0 -> Expiry.NEVER;
            case 1 -> Expiry.at(FAR.plusSeconds(random.nextInt(1_000_000)));
            default -> Expiry.at(soon);
          };
      writes.put(
          key,
          new FileRecord(
              key,
              random.nextInt(8) == 0 ? Bytes.EMPTY : utf8("=" + history.size() + PADDING),
              expiry));
    }
    history.add(List.copyOf(writes.values()));
    kv.inTransaction(tx -> {
      for (FileRecord write : writes.values()) {
        if (write.value().isEmpty()) {
          tx.delete(Kv.DEFAULT_KEYSPACE, write.key());
        } else {
          tx.put(Kv.DEFAULT_KEYSPACE, write.key(), write.value(), write.expiry());
        }
      }
    });
  }

  /** Checks one copy, and returns false if the dump has refused. */
  private boolean copy(String extension, Object[] store) {
    Path file = directory.resolve("dump." + extension);
    Path data = directory.resolve("copy" + copies++);
    Answer dump = command.run("dump", file, store);
    if (dump.code() != 0) {
      assertThat(dump.err()).contains("the entry expires");
      return false;
    }
    command.succeed("load", file, "--data", data);
    Map<Bytes, FileRecord> copy = new HashMap<>();
    try (Kv kv = EmbeddedKv.open(data)) {
      Keyspace loaded = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      // An entry that has just expired has no expiry either, so it is read once more.
      new ScanIterator(loaded, Scan.all())
          .forEachRemaining(entry -> {
            Expiry expiry = loaded.expiry(entry.key()).map(Expiry::at).orElse(Expiry.NEVER);
            if (loaded.get(entry.key()).isPresent()) {
              copy.put(entry.key(), new FileRecord(entry.key(), entry.value(), expiry));
            }
          });
    }
    Map<Bytes, FileRecord> model = stateAfter(Integer.parseInt(copy.get(NUMBER).value().toUtf8()));
    Instant now = Instant.now();
    model
        .values()
        .removeIf(record ->
            !copy.containsKey(record.key())
                && record.expiry() instanceof Expiry.At at
                && !at.moment().isAfter(now));
    assertThat(copy).isEqualTo(model);
    return true;
  }

  private Map<Bytes, FileRecord> stateAfter(int number) {
    Map<Bytes, FileRecord> state = new HashMap<>();
    for (int i = 0; i <= number; i++) {
      history.get(i).forEach(write -> state.put(write.key(), write));
    }
    state.values().removeIf(record -> record.value().isEmpty());
    return state;
  }
}
