package dev.quoin.kv;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A leader election, obtained from {@link Lease#election}. At most one candidate leads at a time,
 * and candidates take over in the order they joined. Instances are thread-safe.
 */
public interface Election {
  /**
   * The leader of an election.
   *
   * @param value the value that the leader passed to {@link Election#campaign}
   * @param token the leader's {@linkplain Hold#token fencing token}
   */
  record Leader(String value, long token) {}

  /** Returns the name of this election. */
  String name();

  /**
   * Joins the election and blocks until the caller is the leader.
   *
   * @param value the value to publish while leading, such as the caller's address
   * @param timeout the maximum time to wait
   * @return the leadership; close it to resign
   * @throws KvException for the same reasons as {@link Lock#lock}
   */
  Hold campaign(String value, Duration timeout);

  /** Reads the current leader from the store, or returns empty if there is none. */
  Optional<Leader> leader();

  /**
   * Registers a listener that receives the current leader and then each change of leader, until the
   * lease ends. The leader is polled, so changes less than a second apart may be coalesced.
   *
   * @param listener called on a background thread, one call at a time; it may block
   */
  void onChange(Consumer<Optional<Leader>> listener);
}
