package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.cluster.requests.ClusterFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads two keys of different shards, and writes between the reads of those shards. */
class AtomicReadsTest {
  private static final String KEYSPACE = "default";
  private static final String FIRST = "a";

  private ClusterFixture node;
  private String second;

  @BeforeEach
  void start(@TempDir Path directory) {
    node = new ClusterFixture(directory, Feature.LATEST_LEVEL);
    second =
        IntStream.range(0, 100)
            .mapToObj(Integer::toString)
            .filter(key -> shard(key).group() != shard(FIRST).group())
            .findFirst()
            .orElseThrow();
    writeBoth(0);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private FakeShard shard(String key) {
    return node.shardOf(KEYSPACE, key);
  }

  private void writeBoth(int edition) {
    node.call(put(KEYSPACE, FIRST, "" + edition));
    node.call(put(KEYSPACE, second, "" + edition));
  }

  private void delete(String key) {
    node.call(new Request.Delete(KEYSPACE, utf8(key), DeleteOptions.ALWAYS));
  }

  private List<String> read(String keyspace) {
    Request read =
        new Request.GetAll(keyspace, List.of(utf8(FIRST), utf8(second)), ReadOptions.DEFAULT);
    return ((Response.Entries) node.callSerially(read))
        .entries().stream().map(entry -> entry.value().toUtf8()).toList();
  }

  @Test
  void readOfOneShardIsNotRepeated() {
    node.call(put("single", FIRST, "1"));

    assertThat(read("single")).containsExactly("1");
    assertThat(node.shardOf("single", FIRST).reads).hasSize(1);
  }

  @Test
  void readTakesNoLogEntryWhileOnlyOtherKeysChange() {
    delete(second);
    String neighbour =
        IntStream.range(100, 200)
            .mapToObj(Integer::toString)
            .filter(key -> shard(key).group() == shard(second).group())
            .findFirst()
            .orElseThrow();
    shard(second).beforeRead = () -> node.call(put(KEYSPACE, neighbour, ""));
    shard(second).changedKeys.add(utf8(neighbour));
    shard(FIRST).submissions.clear();

    assertThat(read(KEYSPACE)).containsExactly("0");
    assertThat(shard(FIRST).submissions).isEmpty();
    assertThat(shard(FIRST).reads).hasSize(2);
  }

  @Test
  void readOfKeysThatKeepChangingEndsWithOneEdition() {
    AtomicInteger edition = new AtomicInteger();
    shard(second).beforeRead = () -> writeBoth(edition.incrementAndGet());

    assertThat(read(KEYSPACE)).containsExactly("" + edition, "" + edition);
  }

  @Test
  void readFindsAValueThatAlwaysMovesToTheOtherKey() {
    for (String key : List.of(FIRST, second)) {
      shard(key).changedKeys.add(utf8(key));
      shard(key).beforeRead =
          () -> {
            writeBoth(1);
            delete(key);
          };
    }

    assertThat(read(KEYSPACE)).containsExactly("1");
  }
}
