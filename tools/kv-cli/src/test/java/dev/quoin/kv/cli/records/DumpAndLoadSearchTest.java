package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.command.LoadCheckpoints;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Dumps a keyspace beside a writer, and loads the file in two runs. Every write has a value of its
 * own, so the model knows the one key and expiry with which a value may appear.
 */
@Tag("integration")
class DumpAndLoadSearchTest {
  /** Those with even numbers always exist, and are enough for a load to save a checkpoint. */
  private static final int KEYS = 26_000;

  /** Has no factor in common with the number of keys. */
  private static final int STRIDE = 7_919;

  private static final Instant FAR = Instant.parse("2900-01-01T00:00:00Z");

  /** What happens to the loaded keyspace between the two runs. */
  enum Meanwhile {
    NOTHING,
    DROP,
    RESTORE
  }

  private final CommandLineFixture command = new CommandLineFixture();
  private final Map<Bytes, FileRecord> written = new ConcurrentHashMap<>();
  private volatile boolean isOver;
  private String address = "";
  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void commandsThatSucceedHaveTheValuesAndExpiriesOfTheModel(Meanwhile meanwhile)
      throws IOException {
    SplittableRandom random =
        new SplittableRandom(Seeds.next("a dump and a load") + meanwhile.name().hashCode());
    NodeSettings anyPort =
        NodeSettings.parse("quoin.listeners.main.endpoint = \"localhost:0\"", "test", Map.of());
    try (EmbeddedKv kv =
            EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("data"))));
        Node node = Node.builder().store(kv).settings(anyPort).start()) {
      address = String.valueOf(node.endpoints().get("main"));
      Keyspace source = kv.keyspace("source");
      IntStream.range(0, KEYS).forEach(number -> write(source, number, random));
      int first = random.nextInt(KEYS);
      SplittableRandom ofWriter = random.split();
      CompletableFuture<?> writer =
          CompletableFuture.runAsync(
              () -> {
                // A dump cannot notice an expiry that changes and changes back, so each key has one
                // turn.
                for (int turn = 0; turn < KEYS && !isOver; turn++) {
                  write(source, (first + turn * STRIDE) % KEYS, ofWriter);
                  LockSupport.parkNanos(50_000);
                }
              });
      try {
        Path file = directory.resolve("dump.jsonl");
        List<FileRecord> dumped = dump(file);
        assertThat(dumped).allMatch(record -> record.equals(written.get(record.value())));
        assertThat(dumped.stream().map(FileRecord::key).filter(key -> number(key) % 2 == 0))
            .hasSize(KEYS / 2);

        loadInTwoRuns(file, Files.readAllLines(file), kv, meanwhile, random);
        dumped.stream()
            .filter(record -> number(record.key()) % 2 == 0)
            .forEach(record -> assertStored(kv.keyspace("copy"), record));
      } finally {
        isOver = true;
        writer.join();
      }
    }
  }

  private static int number(Bytes key) {
    return Integer.parseInt(key.toUtf8());
  }

  private void write(Keyspace keyspace, int number, SplittableRandom random) {
    Bytes key = utf8(String.valueOf(100_000 + number));
    Instant soon =
        Instant.now().truncatedTo(ChronoUnit.MILLIS).plusMillis(random.nextInt(1, 1_500));
    Expiry expiry =
        switch (random.nextInt(number % 2 == 0 ? 2 : 6)) {
          case 0 -> Expiry.NEVER;
          case 1 -> Expiry.at(FAR.plusSeconds(random.nextInt(1_000_000)));
          default -> Expiry.at(soon);
        };
    FileRecord record = new FileRecord(key, utf8("v" + written.size()), expiry);
    written.put(record.value(), record);
    keyspace.put(key, record.value(), PutOptions.ALWAYS.expires(expiry));
  }

  private List<FileRecord> dump(Path file) throws IOException {
    command.succeed("dump", file, "--keyspace", "source", "--endpoints", address);
    List<FileRecord> records = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      RecordReader reader = new RecordReader(in, RecordFormat.JSON);
      for (FileRecord next = reader.next(); next != null; next = reader.next()) {
        records.add(next);
      }
    }
    return records;
  }

  private void loadInTwoRuns(
      Path file, List<String> lines, EmbeddedKv kv, Meanwhile meanwhile, SplittableRandom random)
      throws IOException {
    Object[] copy = {"--keyspace", "copy", "--endpoints", address};
    Path backups = directory.resolve("backups");
    if (meanwhile == Meanwhile.RESTORE) {
      // The backup has an older value for most keys of the file.
      IntStream.range(0, KEYS / 2)
          .forEach(i -> kv.keyspace("copy").put(utf8("" + (100_000 + 2 * i)), utf8("old")));
      command.succeed("backup", "create", "--to", backups, "--endpoints", address);
    }
    List<String> broken = new ArrayList<>(lines);
    broken.set(random.nextInt(11_000, lines.size()), "{");
    Files.write(file, broken);
    assertThat(command.run("load", file, copy).code()).isNotZero();

    if (meanwhile != Meanwhile.NOTHING) {
      kv.dropKeyspace("copy");
    }
    if (meanwhile == Meanwhile.RESTORE) {
      command.succeed("restore", "--from", backups, copy);
    }
    Files.write(file, lines);
    assertThat(command.succeed("load", file, copy).err().contains("resuming after record"))
        .isEqualTo(meanwhile == Meanwhile.NOTHING);
    assertThat(kv.keyspace(LoadCheckpoints.KEYSPACE).count(KeyRange.all())).isZero();
  }

  private static void assertStored(Keyspace copy, FileRecord record) {
    assertThat(copy.get(record.key()).map(Entry::value)).contains(record.value());
    assertThat(copy.expiry(record.key()).map(Expiry::at).orElse(Expiry.NEVER))
        .isEqualTo(record.expiry());
  }
}
