package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A client's open transactions outlive the power losses of a node, which take back what they read.
 */
class OpenTransactionPowerLossTest {
  private static final String NAME = "k";

  private CrashableFiles disk = new CrashableFiles();
  private EmbeddedKv kv = open();

  /** Every value is written once, so the transaction is valid if its key still has this one. */
  private record Open(OpenTransaction tx, Bytes key, Optional<Bytes> seen) {}

  /** Like a client, it always reaches the node's current process. */
  private final class CurrentStore extends ForwardingStore {
    CurrentStore() {
      super(() -> behind(kv));
    }

    @Override
    public void pause(Duration time) {
      throw new AssertionError("an open transaction never retries");
    }
  }

  private EmbeddedKv open() {
    Platform platform = Platform.system().withFiles(disk);
    return EmbeddedKv.open(ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE));
  }

  @Test
  void transactionIsValidExactlyIfItsReadHasSurvived() {
    Random random = new Random(Seeds.next("open transactions"));
    TransactionRunner client =
        new TransactionRunner(new CurrentStore(), Platform.system(), Duration.ofHours(1));
    List<Open> open = new ArrayList<>();
    List<Boolean> outcomes = new ArrayList<>();
    for (int step = 0; step < Seeds.rounds(2_000); step++) {
      Bytes key = utf8("key" + random.nextInt(4));
      Bytes value = utf8("value" + step);
      int kind = random.nextInt(20);
      if (kind == 0) {
        CrashableFiles after = disk.afterPowerLoss(random.nextLong());
        try {
          kv.close();
        } catch (KvException e) {
          assertThat(e.code())
              .as("the failure of a disk without power")
              .isEqualTo(ErrorCode.IO_ERROR);
        }
        disk = after;
        kv = open();
      } else if (kind < 6) {
        StoreKeyspace.unsynced(kv.keyspace(NAME)).put(key, value);
      } else if (kind < 13 || open.isEmpty()) {
        OpenTransaction tx = client.begin();
        Optional<Entry> seen =
            random.nextBoolean()
                ? tx.get(NAME, key)
                : tx.scan(NAME, Scan.prefix(key)).entries().stream().findFirst();
        if (random.nextBoolean()) {
          tx.put(NAME, key, value);
        }
        open.add(new Open(tx, key, seen.map(Entry::value)));
      } else {
        Open next = open.remove(random.nextInt(open.size()));
        boolean isValid = kv.keyspace(NAME).get(next.key).map(Entry::value).equals(next.seen);
        assertThat(commits(next.tx)).as("step %s", step).isEqualTo(isValid);
        outcomes.add(isValid);
      }
    }
    kv.close();
    assertThat(outcomes).contains(true, false);
  }

  private static boolean commits(OpenTransaction tx) {
    try {
      tx.commit();
      return true;
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT);
      return false;
    }
  }
}
