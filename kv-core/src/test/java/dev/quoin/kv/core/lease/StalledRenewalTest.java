package dev.quoin.kv.core.lease;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A renewal that never returns. */
@Tag("integration")
class StalledRenewalTest {
  @Test
  void lossIsReportedWhileTheRenewalIsStillStalled(@TempDir Path directory) throws Exception {
    AtomicBoolean isStalled = new AtomicBoolean();
    AtomicBoolean isLost = new AtomicBoolean();
    CountDownLatch resume = new CountDownLatch(1);
    StorageEngine engine =
        new EngineDecorator(Stores.engine(directory)) {
          @Override
          protected void beforeWrite(@Nullable Table table) {
            if (isStalled.get()) {
              await(resume);
            }
          }
        };
    try (Kv kv = EmbeddedKv.open(engine);
        Lease lease = kv.lease(Duration.ofSeconds(2))) {
      lease.put("members", utf8("me"), utf8("here"));
      lease.onLost(() -> isLost.set(true));
      isStalled.set(true);
      try {
        Awaits.until(isLost::get);
      } finally {
        resume.countDown();
      }
    }
  }
}
