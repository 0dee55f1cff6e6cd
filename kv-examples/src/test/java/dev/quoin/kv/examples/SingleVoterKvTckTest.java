package dev.quoin.kv.examples;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.tck.api.KvTck;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the API kit on a cluster of one node that has the example's consensus, and no MicroRaft. */
@Tag("campaign")
class SingleVoterKvTckTest extends KvTck {
  private static SingleVoterProcess node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new SingleVoterProcess(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Override
  protected Set<Consistency> consistencies() {
    return EnumSet.of(Consistency.LINEARIZABLE, Consistency.SEQUENTIAL, Consistency.EVENTUAL);
  }

  @Override
  protected boolean requiresEveryFeature() {
    return true;
  }

  @Override
  protected Kv open() {
    KvClient client = node.client();
    // A lock that the last test still holds would prevent the drop.
    client.keyspace(Leases.KEYSPACE).deleteRange(KeyRange.all());
    client.keyspaces().stream()
        .filter(keyspace -> !keyspace.equals(Kv.DEFAULT_KEYSPACE))
        .forEach(client.admin()::dropKeyspace);
    return client;
  }
}
