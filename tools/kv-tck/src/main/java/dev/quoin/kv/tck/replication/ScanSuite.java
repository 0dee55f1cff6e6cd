package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests that scans are ordered and complete across shards and nodes. */
abstract class ScanSuite extends ReplicationSuite {
  private static final int KEYS = 200;

  ScanSuite(ReplicationTck subject) {
    super(subject);
  }

  /** Returns the keys of a scan, retrying each failed page as an application would. */
  private static List<Bytes> keysOf(Keyspace keyspace, Scan scan) throws Exception {
    List<Bytes> keys = new ArrayList<>();
    Scan next = scan;
    while (next != null) {
      Scan now = next;
      Page page = retry("the next page of a scan", () -> keyspace.scan(now));
      page.entries().forEach(entry -> keys.add(entry.key()));
      next = page.next();
    }
    return keys;
  }

  @Test
  void scansAreOrderedAndCompleteWithAnyNodeDown() throws Exception {
    Keyspace keyspace = connect();
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(key(String.format(Locale.ROOT, "%03d", i)));
      putWithRetries(keyspace, keys.get(i), Bytes.utf8("a value"));
    }
    List<Bytes> backwards = new ArrayList<>(keys);
    Collections.reverse(backwards);
    KeyRange all = KeyRange.prefix(key(""));
    Scan scan = Scan.range(all).pageBytes(500);
    List<String> downNodes = new ArrayList<>(List.of("no node"));
    downNodes.addAll(victims(Fault.KILL));
    for (String down : downNodes) {
      if (!down.equals("no node")) {
        faults.inject(Fault.KILL, down);
      }
      assertThat(keysOf(keyspace, scan)).as("scan with %s down", down).isEqualTo(keys);
      assertThat(keysOf(keyspace, scan.reversed()))
          .as("reverse scan with %s down", down)
          .isEqualTo(backwards);
      assertThat(retry("count to succeed", () -> keyspace.count(all))).isEqualTo(KEYS);
      faults.undo();
    }
    assertThat(keysOf(keyspace, scan.limit(77))).isEqualTo(keys.subList(0, 77));
    retry("deleteRange to succeed", () -> keyspace.deleteRange(all));
    assertThat(keysOf(keyspace, scan)).isEmpty();
  }
}
