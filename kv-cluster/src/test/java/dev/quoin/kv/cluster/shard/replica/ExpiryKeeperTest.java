package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiryKeeperTest {
  private TestGroup group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = TestGroup.open(directory, ReplicaOptions.defaults());
  }

  @AfterEach
  void close() {
    group.close();
  }

  private void put(String key, long ttlMillis) {
    group.write(new PutOperation(1, utf8(key), utf8("v"), Condition.ALWAYS, -ttlMillis));
  }

  private void advance(int seconds) {
    for (int i = 0; i < seconds; i++) {
      group.clock.advance(Duration.ofSeconds(1));
      group.run();
    }
  }

  /** Returns how many entries a table has, expired or not. */
  private int stored(String table) {
    int count = 0;
    try (Cursor cursor = group.engine.scan(group.engine.table(table), ScanRange.all())) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  @Test
  void staleExpiryIndexRecordsAreRemovedBeforeTheyAreDue() {
    group.replica.leading(true);
    for (int i = 0; i < 2_500; i++) {
      put("k" + i, 200_000);
    }
    group.write(new DeleteRangeOperation(1, KeyRange.all(), 2_500));
    put("live", 200_000);
    group.run();
    assertThat(stored("d0")).isEqualTo(2_501);

    advance(2);
    assertThat(stored("d0")).isOne();
    advance(210);
    assertThat(stored("d1")).isZero();
  }

  @Test
  void expiryIndexCleanupKeepsTheRecordOfAKeyWhoseExpiryWasSetAgain() {
    group.replica.leading(true);
    put("k", 200_000);
    group.write(TestGroup.put("k", "without expiry"));
    group.run();
    put("k", 200_000);
    group.run();
    try (Cursor cursor = group.engine.scan(group.engine.table("d0"), ScanRange.all())) {
      assertThat(cursor.next()).isTrue();
      group.write(new Command.RemoveStale(List.of(cursor.key(), utf8("?"))));
    }
    group.run();
    assertThat(group.failures).isEmpty();
    assertThat(stored("d0")).isOne();
  }

  @Test
  void leaderDeletesExpiredEntriesThroughTheLog() {
    group.replica.leading(true);
    for (int i = 0; i < 2_500; i++) {
      put("k" + i, 10_000);
    }
    put("later", 200_000);
    group.run();
    advance(5);
    assertThat(stored("d1")).isEqualTo(2_501);
    advance(10);
    assertThat(stored("d1")).isOne();
    assertThat(stored("d0")).isOne();
    int entries = group.log.size();
    advance(60);
    assertThat(group.log).as("nothing is due").hasSize(entries);
    advance(140);
    assertThat(stored("d1")).isZero();
    assertThat(stored("d0")).isZero();
  }
}
