package dev.quoin.kv.consensus.group;

import dev.quoin.kv.tck.replication.ReplicatedStore;
import dev.quoin.kv.tck.replication.ReplicationTck;
import java.nio.file.Path;

/** Runs the replication kit against a single group, on disks that lose power. */
class GroupReplicationTest extends ReplicationTck {
  @Override
  protected ReplicatedStore open(Path directory) {
    return new GroupOfThree();
  }
}
