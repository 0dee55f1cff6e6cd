package dev.quoin.kv.released;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.client.KvClient;
import java.time.Duration;
import java.util.List;

/** Uses keys of 4 KiB through the client of an earlier release, and fails on a wrong result. */
public final class LongKeysClient {
  private LongKeysClient() {}

  private static Bytes key(int number) {
    return Bytes.utf8("x".repeat(4095) + number);
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but got " + actual);
    }
  }

  public static void main(String[] arguments) {
    KeyRange range = KeyRange.of(key(2), key(4));
    try (KvClient kv = ClusterAddress.parse(arguments[0]).client().build();
        Watch watch = kv.keyspace("paths").watch(KeyRange.single(key(3)))) {
      Keyspace paths = kv.keyspace("paths");
      for (int i = 0; i < 6; i++) {
        paths.put(key(i), Bytes.utf8("" + i));
      }
      expect(key(3), watch.next(Duration.ofSeconds(30)).orElseThrow().key());
      expect(Bytes.utf8("5"), paths.get(key(5)).orElseThrow().value());
      expect(
          List.of(key(2), key(3)),
          paths.scan(Scan.range(range)).entries().stream().map(Entry::key).toList());
      expect(2L, paths.deleteRange(range));
      expect(key(3), watch.next(Duration.ofSeconds(30)).orElseThrow().key());
      expect(4L, paths.count(KeyRange.all()));
    }
  }
}
