package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records the calls of a store's clients and checks their results for consistency. Thread-safe;
 * check it after all clients have stopped.
 *
 * <p>The history of a key must begin before its first write. No two puts of a key may have the same
 * value, because the value identifies a put whose response was lost. {@link RecordedKeyspace}
 * records calls automatically. The check enforces these rules:
 *
 * <ul>
 *   <li>The writes and LINEARIZABLE reads of a key are linearizable. An in-doubt write may take
 *       effect at any time after it was called, or never.
 *   <li>An expiry is a delete of one version, at one point that all calls agree on. That point may
 *       be any time after the put, because the history does not know the store's clock.
 *   <li>A SEQUENTIAL read returns nothing older than what its session has written or read.
 *   <li>Every read, at any level, returns a value that was written, and no write is applied twice.
 * </ul>
 */
public final class History {
  private static final int SHOWN = 3;

  private final Collection<Operation> operations = new ConcurrentLinkedQueue<>();

  /** Creates an empty history. */
  public History() {}

  /** Records a call that has completed or that its caller has abandoned. */
  public void add(Operation operation) {
    operations.add(operation);
  }

  /** Returns the number of recorded calls. */
  public int size() {
    return operations.size();
  }

  /**
   * Returns the first violation found for each key, or an empty list if there is none.
   *
   * @throws IllegalArgumentException if two puts of a key have the same value
   * @throws IllegalStateException if too many calls are concurrent or in doubt to decide
   */
  public List<Violation> violations() {
    Map<Bytes, List<Operation>> byKey = new TreeMap<>();
    for (Operation each : operations) {
      byKey.computeIfAbsent(each.key(), unseen -> new ArrayList<>()).add(each);
    }
    List<Violation> violations = new ArrayList<>();
    byKey.forEach(
        (key, ofKey) -> new KeyHistory(key, ofKey).violation().ifPresent(violations::add));
    return violations;
  }

  /** Throws an {@link AssertionError} with a minimal counterexample if a rule is violated. */
  public void check() {
    List<Violation> violations = violations();
    if (!violations.isEmpty()) {
      StringBuilder text = new StringBuilder();
      violations.stream().limit(SHOWN).forEach(each -> text.append("%n".formatted()).append(each));
      throw new AssertionError(
          "%s keys are inconsistent after %s calls:%s".formatted(violations.size(), size(), text));
    }
  }
}
