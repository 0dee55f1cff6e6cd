package dev.quoin.kv.internal.wire;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.transport.Identity;
import java.util.regex.Pattern;

/**
 * The keyspaces in which the store keeps its users and its locks. They are listed like any other,
 * so a script that empties the store would drop them too.
 */
public final class OwnKeyspaces {
  /** The key of a holder or a waiter. An election's counter, which outlives them, has no slash. */
  private static final Pattern TICKET = Pattern.compile("[a-z]+:\\{[^{}]+\\}(:entrance)?/");

  private OwnKeyspaces() {}

  /** Returns whether a keyspace is one of them. */
  public static boolean contains(String keyspace) {
    return keyspace.equals(Identity.ACCOUNTS) || keyspace.equals(RequestType.LEASE_KEYSPACE);
  }

  /**
   * Checks that an entry of one of these keyspaces may be dropped with it.
   *
   * @throws KvException INVALID_ARGUMENT if it is an account, or the holder or a waiter of a lock
   */
  public static void checkDroppable(String keyspace, Entry entry) {
    if (keyspace.equals(Identity.ACCOUNTS)) {
      throw refusal(
          keyspace,
          "it holds the users and roles; change them with kv user and kv role, or delete its entries first to remove them all");
    }
    if (TICKET.matcher(entry.key().toUtf8()).lookingAt()) {
      throw refusal(
          keyspace,
          "a lock, semaphore or election is in use, and could get a second holder; stop the processes that use it, and wait until their leases have ended");
    }
  }

  private static KvException refusal(String keyspace, String reason) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "cannot drop keyspace %s: %s".formatted(keyspace, reason));
  }
}
