package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A client that writes every key once, and sends its recent writes again as if their responses had
 * been lost. A repetition must get the first result, and every acknowledged key must exist in the
 * end.
 */
public final class Replayer implements Workload {
  private static final String PREFIX = "once-";
  private static final long SESSION = 0x5E5510;
  private static final int MAX_PAUSE_MILLIS = 10;

  /** The number of writes that stay unacknowledged, and so may be repeated. */
  private static final int WINDOW = 16;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Map<Long, Response> results = new TreeMap<>();
  private long last;
  private boolean ending;

  /** Opens the session on every shard, which needs a cluster without faults. */
  public Replayer(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    cluster.await(cluster.call(new Request.OpenSession(SESSION), UnaryOperator.identity()));
  }

  @Override
  public void begin() {
    next();
  }

  private void next() {
    if (ending) {
      return;
    }
    long sequence =
        last == 0 || random.nextBoolean() ? ++last : Math.max(1, last - random.nextInt(WINDOW));
    long acknowledged = Math.max(0, last - WINDOW);
    Request put =
        new Request.Put(Kv.DEFAULT_KEYSPACE, key(sequence), key(sequence), PutOptions.ALWAYS);
    var _ =
        cluster
            .call(put, context -> context.withSession(SESSION, sequence, acknowledged))
            .whenComplete((response, failure) -> {
              Response first = response == null ? null : results.putIfAbsent(sequence, response);
              if (first != null && !first.equals(response)) {
                cluster
                    .world()
                    .invariants()
                    .broken(
                        "write %s got %s, and %s when it was repeated"
                            .formatted(sequence, first, response),
                        null);
              } else if (failure instanceof KvException why
                  && why.code() == ErrorCode.SESSION_EXPIRED) {
                cluster.world().invariants().broken("a session was lost", why);
              }
              cluster.after(random.nextInt(MAX_PAUSE_MILLIS), this::next);
            });
  }

  private static Bytes key(long sequence) {
    return Bytes.utf8(PREFIX + sequence);
  }

  static boolean isOwn(Bytes key) {
    return key.startsWith(Bytes.utf8(PREFIX));
  }

  @Override
  public void end() {
    ending = true;
  }

  @Override
  public int calls() {
    return results.size();
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    for (long sequence : results.keySet()) {
      if (!contents.containsKey(key(sequence))) {
        throw new AssertionError("the acknowledged write of " + key(sequence) + " was lost");
      }
    }
  }
}
