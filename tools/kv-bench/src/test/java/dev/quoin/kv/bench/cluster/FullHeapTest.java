package dev.quoin.kv.bench.cluster;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three real nodes with small heaps must stay up under overwrites, a backup and a replaced disk.
 */
@Tag("campaign")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class FullHeapTest {
  private static final int BATCH = 1000;

  /** The keys of a batch share a hash tag, and so a shard. */
  private static final int TAGS = 64;

  /** The keys that nodes with 256 MiB admit at least, at the manual's 50 bytes each. */
  private static final int ADMITTED_BATCHES = 3600;

  private static final Bytes VALUE = utf8("v".repeat(20));

  @TempDir Path directory;

  private LocalCluster cluster;
  private KvClient client;
  private Keyspace users;

  @BeforeEach
  void start() throws IOException {
    cluster = LocalCluster.start(3, "mmap", "256m", List.of(), directory);
    client =
        KvClient.builder()
            .transport(NettyTransport.client())
            .endpoints(cluster.endpoints().toArray(String[]::new))
            .build();
    users = client.keyspace(Kv.DEFAULT_KEYSPACE);
  }

  @AfterEach
  void stop() throws IOException {
    try (LocalCluster nodes = cluster;
        var _ = client) {
      nodes.checkRunning();
    }
  }

  @Test
  void fullNodesKeepServingReadsAndOverwrites() throws Exception {
    AtomicInteger batches = new AtomicInteger();
    KvException full =
        catchThrowableOfType(
            KvException.class,
            () -> {
              for (; batches.get() < 2 * ADMITTED_BATCHES; batches.incrementAndGet()) {
                add(batches.get());
              }
            });
    assertThat(full.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(batches.get()).isGreaterThan(ADMITTED_BATCHES);

    backUpAndReplaceADisk(batches.get());
  }

  @Test
  void halfFullNodesRejectNothingAndTheirBackupRestores() throws Exception {
    int batches = ADMITTED_BATCHES / 2;
    IntStream.range(0, batches).forEach(this::add);

    backUpAndReplaceADisk(batches);

    add(batches);
    try (Kv copy = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("copy"))))) {
      Keyspace restored = copy.keyspace("restored");
      Backups.open(directory.resolve("backups")).latest().into(restored, Kv.DEFAULT_KEYSPACE);
      assertThat(restored.count(KeyRange.all())).isEqualTo((long) batches * BATCH);
    }
  }

  private void backUpAndReplaceADisk(int batches) throws Exception {
    Random random = new Random(Seeds.next("the overwritten keys"));
    IntStream.range(0, batches).forEach(i -> overwrite(random, batches));

    CompletableFuture<?> backup =
        CompletableFuture.supplyAsync(() -> Backup.of(client).to(directory.resolve("backups")));
    while (!backup.isDone()) {
      overwrite(random, batches);
    }
    backup.get();

    cluster.kill("n3");
    Directories.remove(cluster.directory("n3"));
    cluster.restart("n3");
    do {
      IntStream.range(0, 20).forEach(i -> overwrite(random, batches));
      cluster.checkRunning();
    } while (!Recovery.isRecovered(client.admin()));

    assertThat(users.count(KeyRange.all())).isEqualTo((long) batches * BATCH);
  }

  private void add(int batch) {
    write(IntStream.range(0, BATCH).mapToObj(i -> key(batch, i)));
  }

  /** Overwrites keys with one tag, all over its part of the index, and reads one. */
  private void overwrite(Random random, int batches) {
    int tag = random.nextInt(TAGS);
    write(
        random
            .ints(BATCH, 0, batches / TAGS)
            .mapToObj(i -> key(i * TAGS + tag, random.nextInt(BATCH))));
    assertThat(users.get(key(random.nextInt(batches), 0))).isPresent();
  }

  private void write(Stream<Bytes> keys) {
    Batch.Builder batch = Batch.builder();
    keys.forEach(key -> batch.put(key, VALUE));
    users.batch(batch.build());
  }

  private static Bytes key(int batch, int i) {
    return utf8("{user" + batch % TAGS + "}" + (10_000_000 + batch * BATCH + i));
  }
}
