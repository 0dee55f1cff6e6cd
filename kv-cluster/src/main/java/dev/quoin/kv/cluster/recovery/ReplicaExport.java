package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.shard.eventual.EventualReplica;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the calls of {@link ClusterExport} from local replicas, without forwarding. */
public record ReplicaExport(
    Supplier<@Nullable Replication> replication, ClusterClock clock, Scheduler scheduler)
    implements Export {
  private static final Duration SEAL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(500);

  @Override
  public Layout layout() {
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED, "a single replica cannot report the cluster layout");
  }

  @Override
  public Mark seal(long group, long millis) {
    Replica replica = replica(group);
    long deadline = clock.nanos() + SEAL_TIMEOUT.toNanos();
    long index =
        Failure.await(scheduler, replica.advance(millis, clock.latestMillis(), deadline)).index();
    Witness witness = new Witness(index, replica.sealTime(index));
    // Wait for transactions prepared before the seal: they may still commit with an earlier time.
    long sealed = HybridLogicalClock.at(millis + 1);
    while (replica.read(machine -> !machine.preparedBefore(sealed).isEmpty())) {
      index = Failure.await(scheduler, replica.sequential(index + 1, deadline));
    }
    return replica.read(machine ->
        new Mark(
            StoredChange.endOf(machine.appliedIndex()),
            HybridLogicalClock.millis(machine.appliedTimestamp()),
            witness));
  }

  @Override
  public boolean contains(long group, Witness seal) {
    return caughtUp(group, StoredChange.endOf(seal.index())).sealTime(seal.index()) == seal.time();
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    Replication own = replication.get();
    EventualReplica eventual = own == null ? null : own.eventual().upToDate(group);
    return eventual != null
        ? eventual.store().export(keyspace, from, sinceMillis)
        : caughtUp(group, reached).read(machine -> machine.export(keyspace, from, sinceMillis));
  }

  @Override
  public Changes changes(long group, long position, long reached) {
    return caughtUp(group, reached).history().export(group, position);
  }

  private Replica caughtUp(long group, long position) {
    Replica replica = replica(group);
    Failure.await(
        scheduler,
        replica.sequential(
            StoredChange.writeOf(position), clock.nanos() + CATCH_UP_TIMEOUT.toNanos()));
    return replica;
  }

  private Replica replica(long group) {
    Replication own = replication.get();
    GroupReplica found = own == null ? null : own.groups().get(group);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "this node has no up-to-date replica of the group");
    }
    return found.replica();
  }
}
