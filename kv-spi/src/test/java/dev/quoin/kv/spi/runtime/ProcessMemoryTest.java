package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class ProcessMemoryTest {
  @Test
  void registeringMeasuresOnlyTheNewUser() {
    long spare = ProcessMemory.spareBytes();
    AtomicInteger measurements = new AtomicInteger();
    List<LongSupplier> users = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      users.add(() -> measurements.incrementAndGet() > 0 ? 10 : 0);
    }

    users.forEach(ProcessMemory::register);
    long whileRegistered = ProcessMemory.spareBytes();
    users.forEach(ProcessMemory::unregister);
    users.forEach(ProcessMemory::unregister);

    assertThat(whileRegistered).isEqualTo(spare - 1_000);
    assertThat(ProcessMemory.spareBytes()).isEqualTo(spare);
    assertThat(measurements).hasValue(100);
  }
}
