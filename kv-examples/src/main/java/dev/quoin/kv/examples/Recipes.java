package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;

/** The rate limiter and the idempotency keys of the manual's page "Counters". */
public final class Recipes {
  private Recipes() {}

  /** Returns whether a user may make another call. A window begins with the user's first call. */
  public static boolean tryAcquire(Kv kv, String user, long limit, Duration window) {
    Bytes key = utf8(user);
    TransactionRequest count =
        TransactionRequest.builder()
            .ifAbsent("limits", key)
            .then(Operation.put("limits", key, utf8("1"), Expiry.after(window)))
            .otherwise(Operation.increment("limits", key, 1))
            .build();
    return kv.transact(count).counters().get(0).orElse(1) <= limit;
  }

  /**
   * Runs {@code work} once for a key, and returns the same response for a day. The responses are in
   * the record store "shop", so that they share a shard with its rows.
   *
   * @throws IllegalArgumentException if the key was used for another request
   */
  public static String once(Kv kv, String key, String request, Function<Transaction, String> work) {
    Bytes responseKey = utf8("{shop}response/" + key);
    String digest = digest(request);
    return kv.transact(tx -> {
      Optional<Entry> earlier = tx.get("shop", responseKey);
      if (earlier.isPresent()) {
        String stored = earlier.get().value().toUtf8();
        if (!stored.startsWith(digest)) {
          throw new IllegalArgumentException("key " + key + " was used for another request");
        }
        return stored.substring(digest.length());
      }
      String response = work.apply(tx);
      Expiry day = Expiry.after(Duration.ofDays(1));
      tx.put("shop", responseKey, utf8(digest + response), day);
      return response;
    });
  }

  private static String digest(String request) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(utf8(request).toByteArray());
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
