package dev.quoin.kv.testkit.aging;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.aging.Activity;
import dev.quoin.kv.tck.aging.AgingWorkload;
import dev.quoin.kv.tck.aging.Footprint;
import dev.quoin.kv.tck.aging.ProcessProbe;
import dev.quoin.kv.tck.aging.Steps;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The aging kit must detect a store that loses or corrupts data. */
@Tag("extended")
final class AgingWorkloadTest {
  private static final int STEPS = 200;

  @TempDir Path directory;
  private final Steps steps = new Steps(2, () -> {});
  private EmbeddedKv kv;
  private AgingWorkload workload;

  @BeforeEach
  void runTheWorkload() throws InterruptedException {
    VirtualTime time = new VirtualTime(1);
    kv =
        EmbeddedKv.open(
            MmapEngine.open(MmapOptions.at(directory)),
            EmbeddedOptions.defaults().platform(Platform.system().withClock(time)));
    workload =
        new AgingWorkload(
            new AgingWorkload.Shape(List.of(Activity.values()), 20, 10),
            kv,
            name -> {},
            kv::dropKeyspace);
    workload.load(new Steps(1, () -> {}));
    workload.run(steps, 0, STEPS);
    time.advance(Duration.ofSeconds(2));
    workload.check(STEPS);
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void soakTestDataCheckDetectsALostEntry() {
    kv.keyspace("aging-queue").deleteRange(KeyRange.all());
    assertCheckFails("is missing");
    assertThatThrownBy(() -> workload.run(steps, STEPS, STEPS + 1))
        .hasMessageContaining("is missing");
  }

  @Test
  void soakTestDataCheckDetectsADeletedEntryThatReappears() {
    kv.keyspace("aging-locks").put(firstKey(), Bytes.EMPTY);
    assertCheckFails("unexpected key");
    kv.keyspace("aging-queue").put(firstKey(), Bytes.EMPTY);
    assertCheckFails("should be next");
  }

  @Test
  void soakTestDataCheckDetectsAWrongValue() {
    kv.keyspace("unchanging").put(firstKey(), Bytes.EMPTY);
    assertCheckFails("wrong value");
  }

  @Test
  void soakTestDataCheckDetectsAnEntryThatLostItsExpiryTime() {
    kv.keyspace("aging-renewals").expire(firstKey(), Expiry.NEVER);
    assertCheckFails("does not expire");
  }

  @Test
  void soakTestDataCheckDetectsADroppedKeyspaceThatReappears() {
    kv.keyspace("temporary-0").put(firstKey(), Bytes.EMPTY);
    assertCheckFails("temporary-0");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("integration")
  void resourceMonitorReportsDiskUsageAndMemoryMappingsOfAnOpenStore() throws Exception {
    ProcessProbe probe = new ProcessProbe(ProcessHandle.current().pid(), directory);
    Footprint open = probe.footprint();
    assertThat(open.diskBytes()).isGreaterThan(20 << 10);
    assertThat(open.mappings()).isPositive();
    kv.close();
    assertThat(probe.footprint().mappings()).isZero();
  }

  private static Bytes firstKey() {
    return utf8("0".repeat(16));
  }

  private void assertCheckFails(String problem) {
    assertThatThrownBy(() -> workload.check(STEPS))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(problem);
  }
}
