package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.Edit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lease keeps its remaining time when another group advances its group's clock. */
class TimeJumpsTest {
  private static final long DAY_MILLIS = 86_400_000;

  private TestGroup group;
  private long tomorrow;

  @BeforeEach
  void startThreeLeases(@TempDir Path directory) {
    group = TestGroup.open(directory, ReplicaOptions.defaults());
    lease("over", 1, 1_000);
    lease("short", 2, 5_000);
    lease("long", 3, 10_000);
    advance(2_000);
    group.replica.protectLeases();
    tomorrow = group.clock.wallMillis() + DAY_MILLIS;
  }

  @AfterEach
  void close() {
    group.close();
  }

  private void lease(String key, long id, long millis) {
    Operation attach =
        new LeaseOperation(1, utf8(key), new Edit.Lease(Edit.Lease.Action.ATTACH, id, millis));
    group.write(
        new TransactOperation(List.of(), List.of(TestGroup.put(key, "v"), attach), List.of()));
    group.run();
  }

  /** Writes afterwards, because reads here see the time of the last entry. */
  private void advance(long millis) {
    group.replica.now();
    group.clock.advance(Duration.ofMillis(millis));
    group.write(TestGroup.put("other", "v"));
    group.run();
  }

  private void assertLeasesKeepTheirTimeLeft() {
    group.run();
    assertThat(HybridLogicalClock.millis(group.replica.now())).isGreaterThanOrEqualTo(tomorrow);
    assertThat(group.value("over")).isNull();
    assertThat(group.value("short")).isNotNull();
    advance(5_000);
    assertThat(group.value("short")).isNull();
    assertThat(group.value("long")).isNotNull();
    advance(5_000);
    assertThat(group.value("long")).isNull();
  }

  @Test
  void leasesKeepTheirRemainingTtlWhenATransactionAdvancesTheHybridClock() {
    group.write(new Command.Resolve(new TransactionId(1, 1), HybridLogicalClock.at(tomorrow)));
    group.write(TestGroup.put("other", "v"));
    assertLeasesKeepTheirTimeLeft();
  }

  @Test
  void leasesKeepTheirRemainingTtlWhenABackupAdvancesTheHybridClock() {
    var _ = group.replica.advance(tomorrow, tomorrow, group.clock.nanos() + 1_000_000_000L);
    assertLeasesKeepTheirTimeLeft();
  }
}
