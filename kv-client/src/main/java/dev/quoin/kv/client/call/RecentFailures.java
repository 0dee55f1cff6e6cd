package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What went wrong lately, so that a call whose time is up can say what stood in its way: of those
 * failures that differ the last few. Thread-safe.
 */
public final class RecentFailures {
  private static final int MAX = 4;

  /** By what was said first, as the same is told again and again in other words around it. */
  private final Map<String, KvException> met = new LinkedHashMap<>();

  public synchronized void met(KvException failure) {
    String key = origin(failure);
    met.remove(key);
    met.put(key, failure);
    if (met.size() > MAX) {
      Iterator<String> oldest = met.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }

  /** Forgets all, as what was in the way is so no more. */
  public synchronized void clear() {
    met.clear();
  }

  /** Returns the failure of a call whose time is up, with what it met. */
  public synchronized KvException explain(KvException timeUp) {
    StringBuilder message = new StringBuilder(String.valueOf(timeUp.getMessage()));
    KvException last = null;
    for (Map.Entry<String, KvException> setback : met.entrySet()) {
      if (!setback.getKey().equals(origin(timeUp))) {
        last = setback.getValue();
        message.append("; met before: ").append(last.getMessage());
      }
    }
    if (last == null) {
      return timeUp;
    }
    return new KvException(
        timeUp.code(),
        timeUp.outcome(),
        message.toString(),
        timeUp.getCause() == null ? last : timeUp);
  }

  private static String origin(KvException failure) {
    KvException first = failure;
    while (first.getCause() instanceof KvException cause) {
      first = cause;
    }
    return String.valueOf(first.getMessage());
  }
}
