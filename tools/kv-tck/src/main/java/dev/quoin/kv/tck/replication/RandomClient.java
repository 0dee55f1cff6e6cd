package dev.quoin.kv.tck.replication;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.RecordedKeyspace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A client that makes random calls, one at a time, on a list of key pairs that share a route. */
final class RandomClient {
  private static final List<Consistency> LEVELS =
      List.of(
          Consistency.LINEARIZABLE,
          Consistency.LINEARIZABLE,
          Consistency.SEQUENTIAL,
          Consistency.EVENTUAL);

  private final String name;
  private final RecordedKeyspace keyspace;
  private final List<Bytes> keys;
  private final SplittableRandom random;

  /** The last version of each key that this client has seen. */
  private final Map<Bytes, Version> versions = new HashMap<>();

  private int values;

  RandomClient(String name, RecordedKeyspace keyspace, List<Bytes> keys, SplittableRandom random) {
    this.name = name;
    this.keyspace = keyspace;
    this.keys = keys;
    this.random = random;
  }

  /** Makes one call. Returns the key if the call was a successful write, otherwise null. */
  @Nullable Bytes step() {
    int pair = random.nextInt(keys.size() / 2);
    List<Bytes> both = keys.subList(2 * pair, 2 * pair + 2);
    Bytes key = both.get(random.nextInt(2));
    int choice = random.nextInt(20);
    try {
      return choice < 9 ? read(choice, key, both) : write(choice, key, both);
    } catch (KvException e) {
      if (choice < 9) {
        ReplicationSuite.assertAllowedReadError(e);
      } else {
        ReplicationSuite.assertAllowedError(e);
      }
      return null;
    }
  }

  private @Nullable Bytes read(int choice, Bytes key, List<Bytes> both) {
    Consistency consistency = LEVELS.get(random.nextInt(LEVELS.size()));
    if (choice == 0) {
      keyspace.getAll(both, consistency).forEach((each, entry) -> learn(each, entry.version()));
    } else if (choice == 1) {
      KeyRange range = KeyRange.of(keys.get(0), KeyRange.after(keys.getLast()));
      keyspace.scan(Scan.range(range), keys, consistency);
    } else {
      Entry entry = keyspace.get(key, consistency);
      learn(key, entry == null ? null : entry.version());
    }
    return null;
  }

  private @Nullable Bytes write(int choice, Bytes key, List<Bytes> both) {
    Bytes value = Bytes.utf8(name + "-" + ++values);
    Version known = versions.get(key);
    if (choice < 11) {
      return keyspace.delete(key, DeleteOptions.ALWAYS) == null ? null : key;
    }
    if (choice == 11) {
      Version version =
          keyspace.batch(Batch.builder().put(both.get(0), value).put(both.get(1), value).build());
      both.forEach(each -> learn(each, version));
      return key;
    }
    PutOptions options =
        choice < 14
            ? PutOptions.ifAbsent()
            : choice < 17 && known != null ? PutOptions.ifVersion(known) : PutOptions.ALWAYS;
    Version version = keyspace.put(key, value, options);
    learn(key, version);
    return version == null ? null : key;
  }

  private void learn(Bytes key, @Nullable Version version) {
    if (version != null) {
      versions.put(key, version);
    }
  }
}
