package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import java.time.Duration;

/**
 * A client that runs on the jars of an earlier build, writes entries and reads another client's.
 */
final class OldClient {
  private OldClient() {}

  /**
   * Exits with 0 on success, or with a stack trace.
   *
   * @param arguments the endpoints, the prefix of the keys to write, the prefix of the keys to
   *     read, and the number of keys
   */
  public static void main(String[] arguments) {
    try (Kv kv =
        ClusterAddress.parse(arguments[0]).client().timeout(Duration.ofSeconds(30)).build()) {
      Keyspace keyspace = kv.keyspace("default");
      for (int i = 0; i < Integer.parseInt(arguments[3]); i++) {
        keyspace.put(utf8(arguments[1] + i), utf8("" + i));
        String found = keyspace.get(utf8(arguments[2] + i)).orElseThrow().value().toUtf8();
        if (!found.equals("" + i)) {
          throw new IllegalStateException(
              "key " + arguments[2] + i + " has the unexpected value " + found);
        }
      }
    }
  }
}
