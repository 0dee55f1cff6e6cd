package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Uses watch tokens and read tokens, with the jars of this build or of an earlier one. */
public final class TokenClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);
  private static final int WRITES = 12;

  private TokenClient() {}

  /**
   * Writes keys, reads each sequentially, and resumes a watch to see it. The arguments are the
   * endpoints, a prefix for the keys, and a file with the watch token, which is updated.
   */
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[2]);
    String token = Files.readString(file);
    try (KvClient kv = ClusterAddress.parse(arguments[0]).client().timeout(TIMEOUT).build()) {
      Keyspace keyspace = kv.keyspace("default");
      for (int i = 0; i < WRITES; i++) {
        Bytes key = utf8(arguments[1] + i);
        keyspace.put(key, key);
        check(keyspace.get(key, SEQUENTIAL).isPresent(), "the get missed " + key);
        check(
            keyspace.scan(Scan.all().with(SEQUENTIAL)).entries().stream()
                .anyMatch(entry -> entry.key().equals(key)),
            "the scan missed " + key);
        try (Watch watch = keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token))) {
          Change change = watch.next(TIMEOUT).orElseThrow();
          check(change.key().equals(key), "the watch returned " + change + " instead of " + key);
          token = change.token();
        }
      }
    }
    Files.writeString(file, token);
  }

  private static void check(boolean condition, String failure) {
    if (!condition) {
      throw new AssertionError(failure);
    }
  }
}
