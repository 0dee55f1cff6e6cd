package dev.quoin.kv.client.retry;

import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.session.WriteClock;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the client stamps writes to an eventual pool. */
class EventualCallsTest {
  private static final long NOW = 1_000_000L << 16;
  private static final long LATER = NOW + (400L << 16);

  private final ClusterFixture cluster = new ClusterFixture();

  @BeforeEach
  void startWithAnEventualPool() {
    cluster.poolTime = NOW;
    cluster.publish();
    cluster.started();
    cluster.node("n1").behaviour = call -> {};
  }

  private ScriptedCall next() {
    cluster.advanceMillis(5);
    return cluster.onlyCallTo("n1");
  }

  @Test
  void writeTimestampExceedsEveryVersionTheClientHasRead() {
    ClientFixture.ignore(cluster.keyspace().get(cluster.key(1)));
    next().answer(new Response.Found(new Entry(cluster.key(1), VALUE, new Version(LATER, 0)), 0));

    ClientFixture.ignore(cluster.keyspace().put(cluster.key(1), VALUE));
    assertThat(next().context.stamp()).isGreaterThan(LATER);
  }

  @Test
  void largeBatchOfOneKeyIsSentOnceWhileItsNodeMeasuresIt() {
    cluster.members.forEach(name -> cluster.node(name).behaviour = call -> {});
    Batch.Builder writes = Batch.builder();
    Bytes key = cluster.key(1);
    for (int i = 0; i < 1_000_000; i++) {
      writes.delete(key);
    }
    CompletableFuture<?> batch = cluster.keyspace().batch(writes.build());
    ScriptedCall first = next();

    cluster.advanceMillis(900);
    first.fail(ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    cluster.advanceMillis(5);

    ClientFixture.assertFailed(batch, ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
  }

  @Test
  void oversizedBatchIsRejectedWithoutANode() {
    cluster.members.forEach(name -> cluster.node(name).behaviour = call -> {});
    Batch.Builder writes = Batch.builder();
    for (int i = 0; i < 1_000_000; i++) {
      writes.put(Bytes.utf8("k" + i), Bytes.EMPTY);
    }

    CompletableFuture<?> batch = cluster.keyspace().batch(writes.build());
    cluster.advanceMillis(5);

    ClientFixture.assertFailed(batch, ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
  }

  @Test
  void batchWriteFailsAsInDoubtIfItsRetryAfterATimestampConflictFails() {
    CompletableFuture<?> batch =
        cluster.keyspace().batch(Batch.builder().put(cluster.key(1), VALUE).build());
    next().answer(new Response.ConditionFailed(new Version(LATER, 0)));

    ScriptedCall second = next();
    assertThat(second.context.stamp()).isGreaterThan(LATER);
    second.fail(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    cluster.advanceMillis(5);
    ClientFixture.assertFailed(batch, ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT);
  }

  @Test
  void firstWriteToANewKeyspaceReportsNoExpiredSession() {
    ClusterFixture raft = new ClusterFixture();
    var listener = new ClientFixture.RecordingListener();
    raft.builder.listener(listener);
    raft.started();
    for (String name : raft.members) {
      raft.node(name).behaviour =
          call -> {
            if (call.context.stamp() == WriteClock.EXPIRED) {
              raft.keyspace = "carts";
              raft.epoch++;
              raft.publish();
              call.fail(ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED);
            } else {
              raft.answer(name, call);
            }
          };
    }

    CompletableFuture<?> put = raft.client().keyspace("carts").async().put(VALUE, VALUE);
    raft.advanceMillis(200);

    ClientFixture.assertAnswered(put);
    assertThat(raft.keyspace).isEqualTo("carts");
    assertThat(listener.count("session expired")).isZero();
  }

  @Test
  void clientWithAStaleShardMapResendsAnEventuallyConsistentWriteWithAValidTimestamp() {
    List<Long> accepted = new ArrayList<>();
    Consumer<ScriptedCall> eventual =
        call -> {
          if (call.context.stamp() == WriteClock.EXPIRED) {
            cluster.keyspace = "carts";
            cluster.epoch++;
            cluster.publish();
            call.fail(ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED);
          } else {
            accepted.add(call.context.stamp());
            call.answer(ClientFixture.WRITTEN);
          }
        };
    cluster.members.forEach(name -> cluster.node(name).behaviour = eventual);

    CompletableFuture<?> put = cluster.client().keyspace("carts").async().put(VALUE, VALUE);
    cluster.advanceMillis(200);
    ClientFixture.assertAnswered(put);
    assertThat(accepted).hasSize(1).allMatch(stamp -> stamp >= NOW);
  }
}
