/**
 * The embedded store, and the key-value semantics that it shares with replicas. Start at {@link
 * dev.quoin.kv.core.EmbeddedKv}. Apart from the options and the listener of sessions, the
 * subpackages are for Quoin's other modules only.
 */
module dev.quoin.kv.core {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;
  requires static micrometer.core;

  exports dev.quoin.kv.core;
  exports dev.quoin.kv.core.operation;
  exports dev.quoin.kv.core.entry;
  exports dev.quoin.kv.core.export;
  exports dev.quoin.kv.core.history;
  exports dev.quoin.kv.core.session;
  exports dev.quoin.kv.core.snapshot;

  uses dev.quoin.kv.spi.storage.StorageEngineFactory;
}
