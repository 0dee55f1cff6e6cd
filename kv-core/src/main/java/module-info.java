/**
 * What a keyspace means, in every mode: start at {@link dev.quoin.kv.core.EmbeddedKv}. The packages
 * below it are for the other modules of the project.
 */
module dev.quoin.kv.core {
  requires transitive dev.quoin.kv.spi;
  requires static com.google.guice;

  exports dev.quoin.kv.core;
  exports dev.quoin.kv.core.operation;
  exports dev.quoin.kv.core.entry;
  exports dev.quoin.kv.core.export;
  exports dev.quoin.kv.core.history;
  exports dev.quoin.kv.core.session;
  exports dev.quoin.kv.core.state;
}
