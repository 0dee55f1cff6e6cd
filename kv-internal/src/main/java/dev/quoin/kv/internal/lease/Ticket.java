package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The value of an entry in a {@link TicketQueue}: {@code holds 3f2a9c0011223344 10.0.0.7:80}.
 *
 * @param isHolder whether the owner has acquired the lock, as opposed to waiting for it
 * @param id a random ID that distinguishes this ticket from all others
 * @param text the value that an election candidate publishes; empty for locks and semaphores
 */
record Ticket(boolean isHolder, String id, String text) {
  private static final String HOLDS = "holds";
  private static final String WAITS = "waits";
  private static final Bytes HOLDER_PREFIX = Bytes.utf8(HOLDS + " ");

  /** Parses a stored value, or returns null if it is not a ticket. */
  static @Nullable Ticket parse(Bytes value) {
    String[] words = value.toUtf8().split(" ", 3);
    return words.length == 3 && (words[0].equals(HOLDS) || words[0].equals(WAITS))
        ? new Ticket(words[0].equals(HOLDS), words[1], words[2])
        : null;
  }

  Bytes value() {
    return Bytes.utf8((isHolder ? HOLDS : WAITS) + " " + id + " " + text);
  }

  /** Returns the value of a {@link SequencedTicket}, which stays when it becomes a holder. */
  Bytes queuedValue() {
    return Bytes.utf8("queued " + id + " " + text);
  }

  /** Returns whether a stored value is marked as a holder. */
  static boolean isHolder(Bytes value) {
    return value.startsWith(HOLDER_PREFIX);
  }

  /** Returns a copy of this ticket that is marked as a holder. */
  Ticket holding() {
    return new Ticket(true, id, text);
  }

  /** Returns whether a stored value is a ticket with the same ID. */
  boolean is(Bytes value) {
    Ticket other = parse(value);
    return other != null && other.id.equals(id);
  }
}
