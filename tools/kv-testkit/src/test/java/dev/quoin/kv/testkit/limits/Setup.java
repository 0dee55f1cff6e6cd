package dev.quoin.kv.testkit.limits;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.util.stream.Stream;

/** A kind of store, its engine and its number of nodes. The static methods are argument sources. */
record Setup(Kind kind, StorageEngineFactory engine, int nodes) {
  static final String SOURCE = "dev.quoin.kv.testkit.limits.Setup#";

  /** Whether to add the combinations that take minutes each. */
  static final boolean INCLUDES_SLOW = Boolean.getBoolean("quoin.limits.all");

  enum Kind {
    EMBEDDED,
    STANDALONE,
    RAFT,
    EVENTUAL
  }

  static Stream<StorageEngineFactory> engines() {
    return Stream.of(new MmapEngineFactory(), new RocksEngineFactory(), new LmdbEngineFactory());
  }

  /** Returns every kind of store on every engine, with at most one node. */
  static Stream<Setup> unreplicated() {
    return Stream.of(Kind.values())
        .flatMap(kind ->
            engines().map(engine -> new Setup(kind, engine, kind == Kind.EMBEDDED ? 0 : 1)));
  }

  /** Adds clusters of three nodes. One engine suffices, since peer messages do not depend on it. */
  static Stream<Setup> all() {
    return Stream.concat(
        unreplicated(),
        Stream.of(Kind.RAFT, Kind.EVENTUAL)
            .map(kind -> new Setup(kind, new MmapEngineFactory(), 3)));
  }

  static Stream<Setup> ordered() {
    return all().filter(Setup::isOrdered);
  }

  /** Returns whether writes have a total order, which transactions, watches and leases need. */
  boolean isOrdered() {
    return kind != Kind.EVENTUAL;
  }

  boolean isEmbedded() {
    return kind == Kind.EMBEDDED;
  }

  boolean isCluster() {
    return kind == Kind.RAFT || kind == Kind.EVENTUAL;
  }

  @Override
  public String toString() {
    return kind + " on " + engine.name() + (nodes > 1 ? " with " + nodes + " nodes" : "");
  }
}
