package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Many callers of one client, whose gets, puts and deletes the client batches. Each caller has a
 * new key, and so knows what each of its calls must return: a delete that is applied twice finds no
 * entry, and a put that is applied late brings one back. Meanwhile, transactions and snapshots lock
 * some of the keys.
 */
final class CrowdClient extends ClientLoop {
  private static final String KEYSPACE = "crowd";
  private static final int MAX_CALLERS = 48;
  private static final int CALLS_PER_KEY = 6;

  /** The entry of each key, unless one of its writes is in doubt and may still be applied. */
  private final Map<Bytes, Optional<Entry>> known = new LinkedHashMap<>();

  CrowdClient(ClusterDriver cluster, Mix mix) {
    super("crowd", cluster, mix);
    // The keys of a batch have different routes, so a split separates them.
    cluster.createKeyspace(KEYSPACE, "", RouteRule.tag());
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    AsyncKeyspace keyspace = cluster.world().deadlines().checked(kv.keyspace(KEYSPACE).async());
    List<Bytes> keys = new ArrayList<>();
    List<CompletableFuture<?>> callers = new ArrayList<>();
    for (int i = random.nextInt(MAX_CALLERS); i >= 0; i--) {
      Caller caller = new Caller(keyspace, utf8(id + "-" + i));
      keys.add(caller.key);
      callers.add(caller.done);
      caller.next();
    }
    try {
      lockSome(keys);
    } finally {
      cluster.await(CompletableFuture.allOf(callers.toArray(CompletableFuture[]::new)));
    }
  }

  private void lockSome(List<Bytes> keys) {
    List<Bytes> some = keys.subList(0, Math.min(3, keys.size()));
    switch (random.nextInt(4)) {
      case 0 -> kv.transact(transaction -> transaction.getAll(KEYSPACE, some));
      case 1 -> read(Set.of(KEYSPACE), view -> view.getAll(KEYSPACE, some));
      default -> {}
    }
  }

  /** Makes one call on its key at a time. */
  private final class Caller {
    final Bytes key;
    final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final AsyncKeyspace keyspace;
    private int calls;

    Caller(AsyncKeyspace keyspace, Bytes key) {
      this.keyspace = keyspace;
      this.key = key;
      known.put(key, Optional.empty());
    }

    void next() {
      Optional<Entry> before = known.get(key);
      if (before == null || calls++ == CALLS_PER_KEY) {
        done.complete(true);
      } else if (random.nextInt(3) == 0) {
        // Another client may have deleted the key's entry from an earlier job, which only a
        // linearizable read must see.
        ReadOptions options = random.nextInt(3) == 0 && calls > 1 ? ownWrites : ReadOptions.DEFAULT;
        then(keyspace.get(key, options), found -> expect("the entry of " + key, found, before));
      } else if (before.isPresent() == random.nextInt(4) > 0) {
        then(keyspace.delete(key), existed -> deleted(before, existed));
      } else {
        Bytes value = value(key.toUtf8() + "-" + calls);
        then(keyspace.put(key, value), version -> written(before, value, version));
      }
    }

    private void deleted(Optional<Entry> before, boolean existed) {
      expect("the delete of " + key + " found an entry", existed, before.isPresent());
      known.put(key, Optional.empty());
    }

    private void written(Optional<Entry> before, Bytes value, Version version) {
      boolean isNewer = before.isEmpty() || version.compareTo(before.get().version()) > 0;
      expect("the version " + version + " of " + key + " is newer", isNewer, true);
      known.put(key, Optional.of(new Entry(key, value, version)));
    }

    private <T> void then(CompletableFuture<T> call, Consumer<T> check) {
      var _ =
          call.thenAccept(check)
              .whenComplete((checked, failure) -> {
                if (failure == null || isExpected(Futures.unwrap(failure))) {
                  cluster.after(random.nextInt(3), this::next);
                } else {
                  done.completeExceptionally(failure);
                }
              });
    }

    private boolean isExpected(@Nullable Throwable failure) {
      if (!(failure instanceof KvException why) || why.code() == ErrorCode.INTERNAL) {
        return false;
      } else if (why.outcome() != Outcome.NOT_APPLIED) {
        known.remove(key);
      }
      return true;
    }
  }

  @Override
  void check() {
    Map<Bytes, Bytes> contents = cluster.contents(KEYSPACE);
    known.forEach(
        (key, entry) -> expect("the final value of " + key, contents.get(key), valueOf(entry)));
  }
}
