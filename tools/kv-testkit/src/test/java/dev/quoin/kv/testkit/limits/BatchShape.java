package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.testkit.limits.Calls.EXPIRY;
import static dev.quoin.kv.testkit.limits.Calls.KIB;
import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static dev.quoin.kv.testkit.limits.Calls.key;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import java.util.Map;

/**
 * Batches of one kind of write, with keys of one length and empty values. Their sizes follow the
 * limits page, and deliberately share no code with the store.
 */
record BatchShape(Write write, int keyBytes) {
  enum Write {
    PUT,
    EXPIRING_PUT,
    DELETE
  }

  /** Room for what a size counts once per batch, such as the header of a request. */
  private static final int FIXED_BYTES = 200;

  private static final Map<String, Integer> ENGINE_BYTES =
      Map.of("mmap", 32 * MIB + 64 * KIB, "rocks", 48 * MIB, "lmdb", 128 * MIB);

  Batch batch(int firstKey, int count) {
    Batch.Builder batch = Batch.builder();
    for (int i = firstKey; i < firstKey + count; i++) {
      switch (write) {
        case PUT -> batch.put(key(i, keyBytes), Bytes.EMPTY);
        case EXPIRING_PUT -> batch.put(key(i, keyBytes), Bytes.EMPTY, EXPIRY);
        case DELETE -> batch.delete(key(i, keyBytes));
      }
    }
    return batch.build();
  }

  /** Returns the greatest number of writes that the store must accept. */
  int mostAccepted(Setup setup) {
    int most = fitting(setup, FIXED_BYTES);
    int forwarded = (19 * MIB - FIXED_BYTES) / encodedBytes(1, 8, 1);
    return setup.nodes() > 1 ? Math.min(most, forwarded) : most;
  }

  /** Returns the least number of writes that the store must refuse. */
  int fewestRefused(Setup setup) {
    return fitting(setup, 0) + 1;
  }

  private int fitting(Setup setup, int fixedBytes) {
    int engine = (ENGINE_BYTES.get(setup.engine().name()) - fixedBytes) / storedBytes(setup);
    int request = (20 * MIB - fixedBytes) / encodedBytes(2, 11, 1);
    int command = (16 * MIB + 64 * KIB - fixedBytes) / encodedBytes(1, 8, 1);
    int stored = ENGINE_BYTES.get(setup.engine().name()) / storedBytes(setup);
    int logged = (32 * MIB - fixedBytes) / encodedBytes(28, 36, 36);
    int changes = 24 * MIB / ((keyBytes + 64) * select(1, 2, 1));
    // The nodes run in this JVM.
    int heapKib = Math.toIntExact(Runtime.getRuntime().maxMemory() / KIB);
    return switch (setup.kind()) {
      case EMBEDDED -> engine;
      case STANDALONE -> Math.min(2 * heapKib, Math.min(request, engine));
      case RAFT -> Math.min(Math.min(heapKib, command), Math.min(stored, changes));
      case EVENTUAL -> Math.min(Math.min(heapKib, request), Math.min(stored, logged));
    };
  }

  private int storedBytes(Setup setup) {
    int indexRecord = keyBytes + 26 + (keyBytes > 468 ? 480 : 12);
    int expiry = 34 + indexRecord;
    return keyBytes + select(26, expiry, setup.isOrdered() ? 0 : expiry);
  }

  /** Returns the size of the key and its length, plus the given size of the other fields. */
  private int encodedBytes(int put, int expiringPut, int delete) {
    return (keyBytes < 128 ? 1 : 2) + keyBytes + select(put, expiringPut, delete);
  }

  private int select(int put, int expiringPut, int delete) {
    return switch (write) {
      case PUT -> put;
      case EXPIRING_PUT -> expiringPut;
      case DELETE -> delete;
    };
  }
}
