package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.UpgradeStatus;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;

/** What a cluster of any release must offer once it runs this build. */
final class CurrentFeatures {
  private static final String KEYSPACE = "after-upgrade";
  private static final int KEYS = 12;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private CurrentFeatures() {}

  /** Runs a transaction across shards, a counter and a lock. */
  static void use(Kv kv) {
    kv.inTransaction(tx -> {
      for (int i = 0; i < KEYS; i++) {
        tx.put(KEYSPACE, utf8("stock-" + i), utf8("5"));
      }
    });
    assertThat(kv.keyspace(KEYSPACE).count(KeyRange.all())).isEqualTo(KEYS);
    assertThat(takesThree(kv)).isTrue();
    assertThat(takesThree(kv)).isFalse();

    try (Lease one = kv.lease(TIMEOUT);
        Lease other = kv.lease(TIMEOUT);
        Hold hold = one.lock("upgrade").lock(TIMEOUT)) {
      assertThat(hold.isValid()).isTrue();
      assertThat(other.lock("upgrade").tryLock()).isEmpty();
    }
  }

  private static boolean takesThree(Kv kv) {
    return kv.transact(tx -> tx.tryDecrement(KEYSPACE, utf8("stock-0"), 3));
  }

  /** The level must not rise further, because that would rule out a rollback. */
  static void awaitMinimumLevel(KvClient kv) throws Exception {
    Awaits.until("the cluster reaches its level", () -> level(kv) >= Feature.MIN_LEVEL);
    assertThat(level(kv)).isEqualTo(Feature.MIN_LEVEL);
  }

  static int level(KvClient kv) {
    return UpgradeStatus.of(kv.admin()).featureLevel();
  }
}
