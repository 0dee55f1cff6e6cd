package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;

/** Sells a limited number of tickets from concurrent sellers, to show a race and its fix. */
public final class TicketOffice {
  private static final Bytes LEFT = Bytes.utf8("tickets-left");

  private final Keyspace keyspace;

  /** Creates a seller that keeps the number of remaining tickets in {@code keyspace}. */
  public TicketOffice(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Sets the number of tickets for sale. */
  public void open(int tickets) {
    keyspace.put(LEFT, Bytes.utf8(Integer.toString(tickets)));
  }

  /** Sells a ticket, or returns false if sold out. Compare-and-set prevents overselling. */
  public boolean sell() {
    while (true) {
      Entry entry = keyspace.get(LEFT).orElseThrow();
      int left = Integer.parseInt(entry.value().toUtf8());
      if (left == 0) {
        return false;
      }
      Bytes next = Bytes.utf8(Integer.toString(left - 1));
      if (keyspace.compareAndSet(LEFT, entry.version(), next).isPresent()) {
        return true;
      }
    }
  }

  /** Sells a ticket with an unconditional write. This is deliberately racy and can oversell. */
  public boolean sellWithRace() {
    int left = Integer.parseInt(keyspace.get(LEFT).orElseThrow().value().toUtf8());
    if (left == 0) {
      return false;
    }
    keyspace.put(LEFT, Bytes.utf8(Integer.toString(left - 1)));
    return true;
  }
}
