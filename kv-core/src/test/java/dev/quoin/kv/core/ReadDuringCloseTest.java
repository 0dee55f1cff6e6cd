package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot read that has begun when its store closes. */
class ReadDuringCloseTest {
  @Test
  void readFailsWithClosed(@TempDir Path directory) {
    AtomicReference<Runnable> onNextTick = new AtomicReference<>(() -> {});
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            onNextTick.getAndSet(() -> {}).run();
            return 0;
          }

          @Override
          public long wallMillis() {
            return 1;
          }
        };
    Platform platform = Platform.system().withClock(clock).withScheduler(new ManualScheduler());
    Kv kv =
        EmbeddedKv.open(Stores.engine(directory), EmbeddedOptions.defaults().platform(platform));
    kv.keyspace("a").put(utf8("k"), utf8("v"));

    assertThatThrownBy(() ->
            kv.read(
                Set.of("a"),
                view -> {
                  // A read looks at the clock once before it checks that the store is open, and
                  // again after.
                  onNextTick.set(() -> onNextTick.set(kv::close));
                  return view.get("a", utf8("k"));
                }))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CLOSED));
  }
}
