package dev.quoin.kv.core.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Chooses the sessions to evict when a store has too many. */
final class IdleSessions {
  /** Evicts 1/16 of the limit at once, so that not every new session has to sort all sessions. */
  private static final int EVICTION_DIVISOR = 16;

  /** A snapshot of a session's sort key, which can change during the sort. */
  private record Candidate(Session session, boolean isOverShare, long lastUsedNanos) {}

  private IdleSessions() {}

  /**
   * Returns the sessions to evict: first those of clients with more than an even share, and within
   * each class the least recently used.
   *
   * @param limit the maximum number of sessions
   */
  static List<Session> toEvict(Collection<Session> all, int limit) {
    List<Session> sessions = new ArrayList<>(all);
    Map<String, Integer> counts = new HashMap<>();
    sessions.forEach(session -> counts.merge(session.client(), 1, Integer::sum));
    int share = limit / Math.max(1, counts.size());
    // Nanosecond times may wrap around, so compare their difference.
    Comparator<Candidate> order =
        Comparator.comparing(Candidate::isOverShare)
            .reversed()
            .thenComparing(
                (one, other) -> Long.signum(one.lastUsedNanos() - other.lastUsedNanos()));
    return sessions.stream()
        .map(
            session ->
                new Candidate(
                    session,
                    counts.getOrDefault(session.client(), 0) > share,
                    session.lastUsedNanos()))
        .sorted(order)
        .limit(Math.max(1, sessions.size() - limit + limit / EVICTION_DIVISOR))
        .map(Candidate::session)
        .toList();
  }
}
