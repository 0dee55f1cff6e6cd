package dev.quoin.kv.tck.search;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The leases of a run, and the model of their locks, permits and leaderships. */
final class Holdings {
  /** A hold on the lock, semaphore or election with this name. */
  record Held(String name, Lease lease, Hold hold) {}

  /** The open leases, by the number that the program gives them. */
  final Map<Integer, Lease> leases = new TreeMap<>();

  /** The current holds, including those of leases that were open when the store was stopped. */
  final List<Held> held = new ArrayList<>();

  /** The greatest fencing token so far, by name. */
  final Map<String, Long> tokens = new HashMap<>();

  List<Held> of(String name) {
    return held.stream().filter(it -> it.name.equals(name)).toList();
  }
}
