package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.replication.ReplicatedStore;
import dev.quoin.kv.tck.replication.ReplicationTck;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Checks that an embedded store gives a cluster's guarantees, so that applications can switch. */
class EmbeddedReplicationTest extends ReplicationTck {
  @Override
  protected ReplicatedStore open(Path directory) {
    EmbeddedOptions options = EmbeddedOptions.defaults().route(RouteRule.tag());
    return new OneNode(EmbeddedKv.open(Stores.engine(directory.resolve("e")), options));
  }

  /** A single-process store, which supports no fault injection. */
  private record OneNode(EmbeddedKv kv) implements ReplicatedStore {
    @Override
    public Set<Fault> faults() {
      return Set.of();
    }

    @Override
    public List<String> nodes() {
      return List.of("embedded");
    }

    /** Returns a view of the store whose {@code close} leaves the store open. */
    @Override
    public Kv client() {
      return new Kv() {
        @Override
        public Keyspace keyspace(String name) {
          return kv.keyspace(name);
        }

        @Override
        public Set<String> keyspaces() {
          return kv.keyspaces();
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public Kv client(String node) {
      return client();
    }

    private static KvException unsupported() {
      return KvException.notApplied(ErrorCode.UNSUPPORTED, "an embedded store is one process");
    }

    @Override
    public void kill(String node) {
      throw unsupported();
    }

    @Override
    public void restart(String node) {
      throw unsupported();
    }

    @Override
    public void cut(String node) {
      throw unsupported();
    }

    @Override
    public void heal(String node) {
      throw unsupported();
    }

    @Override
    public void pause(String node) {
      throw unsupported();
    }

    @Override
    public void resume(String node) {
      throw unsupported();
    }

    @Override
    public String describe() {
      return "embedded";
    }

    @Override
    public void close() {
      kv.close();
    }
  }
}
