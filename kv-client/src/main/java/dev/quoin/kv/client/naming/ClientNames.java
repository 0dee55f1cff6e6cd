package dev.quoin.kv.client.naming;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/** Keeps the names of the open clients unique within each registry of the application. */
public final class ClientNames {
  /** Not looked up in the registry itself, whose filters may rename or drop an entry. */
  private static final Map<Object, Set<String>> IN_USE = new WeakHashMap<>();

  private ClientNames() {}

  /**
   * Reserves {@code name}, or else the first free one of {@code name-2}, {@code name-3} and so on.
   */
  public static synchronized String claim(Object registry, String name) {
    Set<String> names = IN_USE.computeIfAbsent(registry, absent -> new HashSet<>());
    String unique = name;
    for (int number = 2; !names.add(unique); number++) {
      unique = name + "-" + number;
    }
    return unique;
  }

  public static synchronized void release(Object registry, String name) {
    IN_USE.getOrDefault(registry, new HashSet<>()).remove(name);
  }
}
