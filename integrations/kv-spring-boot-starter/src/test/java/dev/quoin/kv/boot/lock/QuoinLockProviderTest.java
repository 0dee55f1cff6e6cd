package dev.quoin.kv.boot.lock;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs ShedLock's conformance tests on a cluster. */
@Tag("integration")
final class QuoinLockProviderTest extends AbstractExtensibleLockProviderIntegrationTest {
  @TestKv(cluster = true)
  static Kv kv;

  private Keyspace keyspace;

  @BeforeEach
  void open() {
    keyspace = kv.keyspace("shedlock");
    keyspace.put(utf8("exists"), Bytes.EMPTY);
    keyspace.deleteRange(KeyRange.all());
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new QuoinLockProvider(keyspace);
  }

  @Override
  protected void assertUnlocked(String name) {
    assertThat(keyspace.get(ObjectKeys.of(name))).isEmpty();
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(keyspace.get(ObjectKeys.of(name))).isPresent();
  }

  @Test
  void unlockAfterExpiryDoesNotReleaseTheNextHoldersLock() throws Exception {
    SimpleLock late =
        getLockProvider()
            .lock(new LockConfiguration(Instant.now(), "job", Duration.ofMillis(1), Duration.ZERO))
            .orElseThrow();
    Awaits.until(() ->
        getLockProvider()
            .lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
            .isPresent());
    late.unlock();
    assertLocked("job");
  }
}
