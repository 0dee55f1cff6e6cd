package dev.quoin.kv.tck.history;

import dev.quoin.kv.tck.history.Operation.Fate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records list-append transactions and checks that they are strictly serializable. Each transaction
 * reads lists and appends its name to lists, so the lists reveal the order of writes. As in Elle
 * (Kingsbury and Alvaro, 2020), the dependency graph must have no cycle. Thread-safe; check it
 * after all clients have stopped.
 */
public final class TransactionHistory {
  private static final String END = ",";

  private final Collection<Done> all = new ConcurrentLinkedQueue<>();

  /** Creates an empty history. */
  public TransactionHistory() {}

  /**
   * One transaction, as its caller observed it.
   *
   * @param name the unique name that it appends, which must not contain a comma
   * @param beganNanos when it started
   * @param endedNanos when it returned
   * @param fate the outcome; REFUSED is treated as NOT_APPLIED
   * @param read the contents of the lists that it read, by key; each name is followed by a comma
   * @param appended the keys of the lists to which it appended its name
   */
  public record Done(
      String name,
      long beganNanos,
      long endedNanos,
      Fate fate,
      Map<String, String> read,
      Set<String> appended) {
    /** Copies the collections. */
    public Done {
      read = Map.copyOf(read);
      appended = Set.copyOf(appended);
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder(name).append(" (").append(fate).append(") read");
      read.forEach(
          (list, names) -> text.append(' ').append(list).append(" up to ").append(end(names)));
      return text.append("; appended to ").append(appended).toString();
    }

    private static String end(String names) {
      int last = names.lastIndexOf(END, names.length() - 2);
      return names.isEmpty() ? "nothing" : names.substring(last + 1, names.length() - 1);
    }
  }

  /** Returns the list {@code names} with {@code name} appended. */
  public static String append(String names, String name) {
    return names + name + END;
  }

  /** Records a transaction. */
  public void add(Done done) {
    all.add(done);
  }

  /** Returns the number of recorded transactions. */
  public int size() {
    return all.size();
  }

  /**
   * Throws an {@link AssertionError} with the evidence if the history is not strictly serializable.
   *
   * @param last the final contents of all lists, read after all transactions ended
   */
  public void check(Map<String, String> last) {
    String violation = violation(last);
    if (!violation.isEmpty()) {
      throw new AssertionError("after %s transactions: %s".formatted(size(), violation));
    }
  }

  /** Describes the violation that {@link #check} would report, or returns an empty string. */
  public String violation(Map<String, String> last) {
    Map<String, Set<String>> places = new HashMap<>();
    Map<String, List<String>> lists = new HashMap<>();
    for (Map.Entry<String, String> each : last.entrySet()) {
      List<String> names = names(each.getValue());
      for (String name : names) {
        if (!places.computeIfAbsent(name, unseen -> new HashSet<>()).add(each.getKey())) {
          return name + " appears twice in list " + each.getKey();
        }
      }
      lists.put(each.getKey(), names);
    }
    List<Done> happened = new ArrayList<>();
    for (Done done : all) {
      Set<String> found = places.getOrDefault(done.name(), Set.of());
      String wrong = violation(done, found, last);
      if (!wrong.isEmpty()) {
        return wrong + ": " + done;
      }
      if (done.fate() == Fate.DONE || !found.isEmpty()) {
        happened.add(done);
      }
    }
    List<Done> cycle = new TransactionOrder(happened, lists).cycle();
    StringBuilder text = new StringBuilder();
    cycle.forEach(done -> text.append("\n  ").append(done));
    return cycle.isEmpty() ? "" : "dependency cycle (each transaction precedes the next):" + text;
  }

  private static String violation(Done done, Set<String> found, Map<String, String> last) {
    boolean isPossible = done.fate() == Fate.DONE || done.fate() == Fate.IN_DOUBT;
    if (!found.isEmpty() && !isPossible) {
      return "a failed transaction was applied to " + found;
    } else if (!found.equals(done.appended()) && (done.fate() == Fate.DONE || !found.isEmpty())) {
      return "a transaction was applied only to " + found;
    } else if (done.fate() == Fate.DONE || !found.isEmpty()) {
      for (Map.Entry<String, String> read : done.read().entrySet()) {
        if (!last.getOrDefault(read.getKey(), "").startsWith(read.getValue())) {
          return "a transaction read a value that list " + read.getKey() + " never had";
        }
      }
    }
    return "";
  }

  static List<String> names(String list) {
    return list.isEmpty() ? List.of() : List.of(list.split(END, 0));
  }
}
