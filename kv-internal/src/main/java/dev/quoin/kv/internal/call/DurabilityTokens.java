package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import org.jspecify.annotations.Nullable;

/**
 * The read tokens of a standalone node. In a cluster, a token names the state that a read must have
 * reached. Here it names the results that must be durable: those with which the caller's call ends.
 */
public final class DurabilityTokens {
  private static final Bytes PRESENT = Bytes.utf8("present");
  private static final Bytes ABSENT = Bytes.utf8("absent");

  private DurabilityTokens() {}

  public static Bytes of(Ends ends) {
    return ends == Ends.IF_PRESENT ? PRESENT : ABSENT;
  }

  /** Returns null for any other token, such as one that the client has kept from a cluster. */
  public static @Nullable Ends parse(@Nullable Bytes token) {
    return PRESENT.equals(token) ? Ends.IF_PRESENT : ABSENT.equals(token) ? Ends.IF_ABSENT : null;
  }
}
