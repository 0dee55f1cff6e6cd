package dev.quoin.kv.cluster.shard.eventual;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.concurrent.Futures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects responses from a group's replicas until they form a quorum. Thread-safe. */
final class QuorumCollector<T> {
  private final long group;
  private final Members members;
  private final Map<String, T> responses = new HashMap<>();
  private final Map<String, KvException> rejections = new TreeMap<>();
  private final CompletableFuture<Map<String, T>> majority = new CompletableFuture<>();

  @GuardedBy("this")
  private int outstanding;

  private @Nullable Throwable failure;

  private QuorumCollector(long group, Members members, int outstanding) {
    this.group = group;
    this.members = members;
    this.outstanding = outstanding;
  }

  /**
   * Returns the responses of the first quorum, by node id. The future fails with UNAVAILABLE and
   * NOT_APPLIED if all calls finish without a quorum, or with NOT_FOUND, TOO_LARGE, OVERLOADED or
   * NO_SPACE if the replicas that failed with that code would have completed one.
   */
  static <T> CompletableFuture<Map<String, T>> of(
      long group, Members members, Map<String, CompletableFuture<T>> calls) {
    QuorumCollector<T> collector = new QuorumCollector<>(group, members, calls.size());
    if (calls.isEmpty()) {
      collector.fail();
    }
    calls.forEach((id, call) -> {
      var _ = call.whenComplete((response, why) -> collector.onResponse(id, response, why));
    });
    return collector.majority;
  }

  private void onResponse(String id, T response, @Nullable Throwable why) {
    Map<String, T> quorum = null;
    boolean isLast;
    synchronized (this) {
      outstanding--;
      if (why == null) {
        responses.put(id, response);
      } else {
        failure = why;
        if (Futures.unwrap(why) instanceof KvException rejection) {
          rejections.put(id, rejection);
        }
      }
      if (members.isMajority(responses.keySet())) {
        quorum = new TreeMap<>(responses);
      }
      isLast = outstanding == 0;
    }
    if (quorum != null) {
      majority.complete(quorum);
    } else if (isLast) {
      fail();
    }
  }

  /** Fails with a code if only the replicas that reported it prevented a quorum. */
  private boolean failIfRejectedWith(ErrorCode code) {
    Set<String> answered = new HashSet<>(responses.keySet());
    for (Map.Entry<String, KvException> rejection : rejections.entrySet()) {
      KvException why = rejection.getValue();
      if (why.code() == code) {
        answered.add(rejection.getKey());
        if (members.isMajority(answered)) {
          majority.completeExceptionally(
              KvException.notApplied(code, String.valueOf(why.getMessage()), why));
          return true;
        }
      }
    }
    return false;
  }

  private void fail() {
    if (failIfRejectedWith(ErrorCode.NOT_FOUND)
        || failIfRejectedWith(ErrorCode.TOO_LARGE)
        || failIfRejectedWith(ErrorCode.OVERLOADED)
        || failIfRejectedWith(ErrorCode.NO_SPACE)) {
      return;
    }
    majority.completeExceptionally(
        new KvException(
            ErrorCode.UNAVAILABLE,
            Outcome.NOT_APPLIED,
            "no majority for group %s: its replicas are on %s, but only %s responded%s; see `kv status`"
                .formatted(
                    group,
                    members.all().stream().map(Members::name).toList(),
                    responses.keySet().stream().map(Members::name).toList(),
                    rejections.values().stream()
                        .map(why -> "; " + why.getMessage())
                        .distinct()
                        .collect(Collectors.joining())),
            failure));
  }
}
