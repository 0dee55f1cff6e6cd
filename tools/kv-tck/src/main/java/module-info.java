/** Conformance kits, fault injection and reference implementations for Quoin plug-ins. */
module dev.quoin.kv.tck {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires transitive org.junit.jupiter.api;
  requires transitive org.junit.jupiter.params;
  requires java.management;
  requires jdk.management;
  requires org.assertj.core;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.tck;
  exports dev.quoin.kv.tck.api;
  exports dev.quoin.kv.tck.consensus;
  exports dev.quoin.kv.tck.fault;
  exports dev.quoin.kv.tck.history;
  exports dev.quoin.kv.tck.reference;
  exports dev.quoin.kv.tck.replication;
  exports dev.quoin.kv.tck.transport;

  opens dev.quoin.kv.tck;
  opens dev.quoin.kv.tck.api;
  opens dev.quoin.kv.tck.consensus;
  opens dev.quoin.kv.tck.replication;
  opens dev.quoin.kv.tck.transport;
}
