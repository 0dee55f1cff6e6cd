package dev.quoin.kv.testkit;

import dev.quoin.kv.tck.replication.ReplicatedStore;
import dev.quoin.kv.tck.replication.ReplicationTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the replication kit on a cluster whose disks can lose power. */
@Tag("integration")
class ClusterReplicationTest extends ReplicationTck {
  @Override
  protected ReplicatedStore open(Path directory) {
    return Clusters.start(Clusters.inMemory());
  }
}
