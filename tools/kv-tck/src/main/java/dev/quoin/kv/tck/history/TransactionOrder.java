package dev.quoin.kv.tck.history;

import dev.quoin.kv.tck.history.TransactionHistory.Done;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The dependency graph of transactions, built from list order, reads and real-time order. */
final class TransactionOrder {
  private final List<Done> transactions;
  private final Map<String, Integer> numbers = new HashMap<>();

  /**
   * The successors of each vertex. The transactions come first, followed by one vertex per end
   * time, which avoids a real-time edge for every pair of transactions.
   */
  private final List<List<Integer>> after = new ArrayList<>();

  /**
   * Builds the graph.
   *
   * @param happened the transactions that were applied
   * @param lists the names in each list
   */
  TransactionOrder(List<Done> happened, Map<String, List<String>> lists) {
    transactions = happened.stream().sorted(Comparator.comparingLong(Done::beganNanos)).toList();
    for (Done each : transactions) {
      numbers.put(each.name(), numbers.size());
    }
    for (int i = 0; i < 2 * transactions.size(); i++) {
      after.add(new ArrayList<>());
    }
    for (List<String> names : lists.values()) {
      for (int i = 1; i < names.size(); i++) {
        add(number(names.get(i - 1)), number(names.get(i)));
      }
    }
    for (int i = 0; i < transactions.size(); i++) {
      int reader = i;
      transactions
          .get(i)
          .read()
          .forEach((list, text) ->
              addRead(
                  reader,
                  TransactionHistory.names(text).size(),
                  lists.getOrDefault(list, List.of())));
    }
    addTimes();
  }

  private int number(String name) {
    Integer number = numbers.get(name);
    if (number == null) {
      throw new IllegalArgumentException("a list contains " + name + ", an unrecorded transaction");
    }
    return number;
  }

  private void add(int one, int other) {
    if (one != other) {
      after.get(one).add(other);
    }
  }

  private void addRead(int reader, int seen, List<String> names) {
    if (seen > 0) {
      add(number(names.get(seen - 1)), reader);
    }
    if (seen < names.size()) {
      add(reader, number(names.get(seen)));
    }
  }

  private void addTimes() {
    int count = transactions.size();
    List<Integer> ends = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ends.add(i);
    }
    ends.sort(Comparator.comparingLong(number -> transactions.get(number).endedNanos()));
    int ended = 0;
    for (int i = 0; i < count; i++) {
      while (transactions.get(ends.get(ended)).endedNanos() < transactions.get(i).beganNanos()) {
        add(ends.get(ended), count + ended);
        if (ended > 0) {
          add(count + ended - 1, count + ended);
        }
        ended++;
      }
      if (ended > 0) {
        add(count + ended - 1, i);
      }
    }
  }

  /** Returns the transactions of a cycle in order, or an empty list if there is no cycle. */
  List<Done> cycle() {
    int[] before = new int[after.size()];
    after.forEach(all -> all.forEach(next -> before[next]++));
    Deque<Integer> first = new ArrayDeque<>();
    for (int i = 0; i < before.length; i++) {
      if (before[i] == 0) {
        first.add(i);
      }
    }
    while (!first.isEmpty()) {
      for (int next : after.get(first.remove())) {
        if (--before[next] == 0) {
          first.add(next);
        }
      }
    }
    // Every vertex that the topological sort left over is in a cycle or reachable from one.
    for (int i = 0; i < transactions.size(); i++) {
      List<Done> cycle = before[i] == 0 ? List.of() : shortestCycle(i);
      if (!cycle.isEmpty()) {
        return cycle;
      }
    }
    return List.of();
  }

  private List<Done> shortestCycle(int start) {
    int[] from = new int[after.size()];
    Arrays.fill(from, -1);
    Deque<Integer> open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty() && from[start] < 0) {
      int at = open.remove();
      for (int next : after.get(at)) {
        if (from[next] < 0) {
          from[next] = at;
          open.add(next);
        }
      }
    }
    List<Done> cycle = new ArrayList<>();
    for (int at = from[start]; at >= 0; at = at == start ? -1 : from[at]) {
      if (at < transactions.size()) {
        cycle.add(0, transactions.get(at));
      }
    }
    return cycle;
  }
}
