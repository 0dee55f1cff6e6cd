/** The Quoin server. Start at {@link dev.quoin.kv.server.Node}. */
module dev.quoin.kv.server {
  requires transitive dev.quoin.kv.backup;
  requires transitive dev.quoin.kv.cluster;
  requires transitive dev.quoin.kv.consensus;
  requires dev.quoin.kv.internal;
  requires com.cronutils;
  // Guice needs the next two modules, but cannot declare them as an automatic module.
  requires com.google.common;
  requires jakarta.inject;
  requires java.management;
  requires java.naming;
  requires java.net.http;
  requires jdk.management;
  requires org.apache.commons.io;
  requires org.jose4j;
  requires typesafe.config;
  requires transitive com.google.guice;
  requires static com.google.errorprone.annotations;
  requires static io.prometheus.metrics.model;
  requires static micrometer.core;
  requires static micrometer.registry.prometheus;

  exports dev.quoin.kv.server;
  exports dev.quoin.kv.server.access;
  exports dev.quoin.kv.server.backup;
  exports dev.quoin.kv.server.config;
  exports dev.quoin.kv.server.dispatch;

  uses dev.quoin.kv.spi.consensus.ConsensusFactory;
  uses dev.quoin.kv.spi.log.PhysicalLogFactory;
  uses dev.quoin.kv.spi.storage.StorageEngineFactory;
  uses dev.quoin.kv.spi.transport.PeerTransportFactory;
  uses dev.quoin.kv.spi.transport.ServerTransportFactory;
}
