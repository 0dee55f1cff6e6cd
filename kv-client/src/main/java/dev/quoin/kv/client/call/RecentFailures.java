package dev.quoin.kv.client.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last few distinct failures, kept so that a timeout message can say what delayed the call.
 * Thread-safe.
 */
public final class RecentFailures {
  private static final int MAX_FAILURES = 4;

  /** Keyed by the root cause's message, because one cause can recur with different wrappers. */
  @GuardedBy("this")
  private final Map<String, KvException> failures = new LinkedHashMap<>();

  public synchronized void add(KvException failure) {
    String key = rootMessage(failure);
    failures.remove(key);
    failures.put(key, failure);
    if (failures.size() > MAX_FAILURES) {
      failures.remove(failures.keySet().iterator().next());
    }
  }

  public synchronized void clear() {
    failures.clear();
  }

  /** Returns the timeout failure with the recorded failures appended to its message. */
  public synchronized KvException explain(KvException timeout) {
    StringBuilder message = new StringBuilder(String.valueOf(timeout.getMessage()));
    KvException last = null;
    for (Map.Entry<String, KvException> entry : failures.entrySet()) {
      if (!entry.getKey().equals(rootMessage(timeout))) {
        last = entry.getValue();
        message.append("; earlier failure: ").append(last.getMessage());
      }
    }
    if (last == null) {
      return timeout;
    }
    return new KvException(
        timeout.code(),
        timeout.outcome(),
        message.toString(),
        timeout.getCause() == null ? last : timeout);
  }

  private static String rootMessage(KvException failure) {
    KvException first = failure;
    while (first.getCause() instanceof KvException cause) {
      first = cause;
    }
    return String.valueOf(first.getMessage());
  }
}
