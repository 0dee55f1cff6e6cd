/**
 * The service provider interfaces of Quoin: storage engines, physical logs, transports, consensus,
 * and the runtime that supplies them with time, threads, randomness and files.
 *
 * <p>To write an engine, start at {@link dev.quoin.kv.spi.storage.StorageEngine}. To write a
 * transport, start at {@link dev.quoin.kv.spi.transport.ServerTransport}.
 *
 * <p>The interfaces to implement are in {@code storage}, {@code log}, {@code transport}, {@code
 * consensus}, {@code backup}, {@code trace} and {@code event}. Their implementations use {@code
 * message} (requests and responses), {@code routing}, {@code codec}, {@code tls} and {@code
 * runtime}. Only Quoin's own modules may use {@code internal}.
 */
module dev.quoin.kv.spi {
  requires transitive dev.quoin.kv.api;
  requires static transitive org.jspecify;
  requires static jdk.management; // to read the limit of direct memory
  requires jdk.unsupported; // for kv-opener, an automatic module that cannot require it

  exports dev.quoin.kv.spi.backup;
  exports dev.quoin.kv.spi.codec;
  exports dev.quoin.kv.spi.consensus;
  exports dev.quoin.kv.spi.event;
  exports dev.quoin.kv.spi.internal;
  exports dev.quoin.kv.spi.log;
  exports dev.quoin.kv.spi.message;
  exports dev.quoin.kv.spi.routing;
  exports dev.quoin.kv.spi.runtime;
  exports dev.quoin.kv.spi.storage;
  exports dev.quoin.kv.spi.tls;
  exports dev.quoin.kv.spi.trace;
  exports dev.quoin.kv.spi.transport;

  uses dev.quoin.kv.spi.consensus.ConsensusFactory;
  uses dev.quoin.kv.spi.log.PhysicalLogFactory;
  uses dev.quoin.kv.spi.storage.StorageEngineFactory;
  uses dev.quoin.kv.spi.transport.PeerTransportFactory;
  uses dev.quoin.kv.spi.transport.ServerTransportFactory;
}
