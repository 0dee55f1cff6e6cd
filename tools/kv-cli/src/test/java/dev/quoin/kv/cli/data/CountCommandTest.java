package dev.quoin.kv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CountCommandTest {
  @Test
  void countCommandCompletesWhenASingleCountCallWouldTimeOut(@TempDir Path data) {
    Thread caller = Thread.currentThread();
    AtomicLong now = new AtomicLong();
    // Each deadline check takes a millisecond. Unlike FakeClock, ignores reads by other threads.
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return now.addAndGet(caller.equals(Thread.currentThread()) ? 1_000_000 : 0);
          }

          @Override
          public long wallMillis() {
            return Platform.system().clock().wallMillis();
          }
        };
    try (EmbeddedKv kv =
        EmbeddedKv.open(
            MmapEngine.open(MmapOptions.at(data)),
            EmbeddedOptions.defaults().platform(Platform.system().withClock(clock)))) {
      for (int i = 0; i < 5000; i++) {
        kv.keyspace("k").put(Bytes.utf8("k".repeat(200) + i), Bytes.EMPTY);
      }
      Keyspace limited = kv.keyspace("k").withTimeout(Duration.ofMillis(10));

      assertThatThrownBy(() -> limited.count(KeyRange.all()))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
      assertThat(CountCommand.count(limited, KeyRange.all())).isEqualTo(5000);
      KeyRange part = KeyRange.prefix(Bytes.utf8("k".repeat(200) + 2));
      assertThat(CountCommand.count(limited, part)).isEqualTo(1111);
    }
  }
}
