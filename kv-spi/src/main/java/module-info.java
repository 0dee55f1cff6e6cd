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
 * runtime}. The entry points for stores are in {@code transaction}, {@code lease} and {@code
 * watch}. Only Quoin's own modules may use {@code internal}.
 */
@SuppressWarnings("module") // The targets of the exports are compiled after this module.
module dev.quoin.kv.spi {
  requires transitive dev.quoin.kv.api;
  requires static transitive org.jspecify;
  requires static jdk.management; // to read the limit of direct memory
  requires jdk.unsupported; // to unmap files before Java 22

  exports dev.quoin.kv.spi.backup;
  exports dev.quoin.kv.spi.codec;
  exports dev.quoin.kv.spi.consensus;
  exports dev.quoin.kv.spi.event;
  exports dev.quoin.kv.spi.lease;
  exports dev.quoin.kv.spi.log;
  exports dev.quoin.kv.spi.message;
  exports dev.quoin.kv.spi.routing;
  exports dev.quoin.kv.spi.runtime;
  exports dev.quoin.kv.spi.storage;
  exports dev.quoin.kv.spi.tls;
  exports dev.quoin.kv.spi.trace;
  exports dev.quoin.kv.spi.transaction;
  exports dev.quoin.kv.spi.transport;
  exports dev.quoin.kv.spi.watch;
  exports dev.quoin.kv.spi.internal to
      dev.quoin.kv.backup,
      dev.quoin.kv.backup.s3,
      dev.quoin.kv.client,
      dev.quoin.kv.consensus,
      dev.quoin.kv.core,
      dev.quoin.kv.http,
      dev.quoin.kv.member,
      dev.quoin.kv.netty,
      dev.quoin.kv.records,
      dev.quoin.kv.resp,
      dev.quoin.kv.server,
      dev.quoin.kv.storage.mmap,
      dev.quoin.kv.tck,
      dev.quoin.kv.testkit,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.spi.internal.annotation to
      dev.quoin.kv.backup,
      dev.quoin.kv.client,
      dev.quoin.kv.consensus,
      dev.quoin.kv.core,
      dev.quoin.kv.records,
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.spi.internal.cache to
      dev.quoin.kv.client,
      dev.quoin.kv.core,
      dev.quoin.kv.records,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.spi.internal.call to
      dev.quoin.kv.client,
      dev.quoin.kv.core,
      dev.quoin.kv.netty,
      dev.quoin.kv.resp,
      dev.quoin.kv.server,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.spi.internal.connect to
      dev.quoin.kv.client,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.spi.internal.disk to
      dev.quoin.kv.storage.lmdb,
      dev.quoin.kv.storage.mmap,
      dev.quoin.kv.storage.rocks;
  exports dev.quoin.kv.spi.internal.range to
      dev.quoin.kv.client,
      dev.quoin.kv.resp;
  exports dev.quoin.kv.spi.internal.retry to
      dev.quoin.kv.backup,
      dev.quoin.kv.client,
      dev.quoin.kv.consensus,
      dev.quoin.kv.http,
      dev.quoin.kv.netty,
      dev.quoin.kv.server,
      dev.quoin.kv.testkit,
      dev.quoin.kv.transport.netty;
  exports dev.quoin.kv.spi.internal.watch to
      dev.quoin.kv.client,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.spi.internal.wiring to
      dev.quoin.kv.client,
      dev.quoin.kv.consensus,
      dev.quoin.kv.core,
      dev.quoin.kv.server,
      dev.quoin.kv.storage.lmdb,
      dev.quoin.kv.storage.mmap,
      dev.quoin.kv.storage.rocks,
      dev.quoin.kv.transport.netty;

  // Some of Quoin's jars, such as kv-transport-grpc, run on the class path beside this module. An
  // export cannot name them, so these directives give access at run time but not at compile time.
  opens dev.quoin.kv.spi.internal;
  opens dev.quoin.kv.spi.internal.annotation;
  opens dev.quoin.kv.spi.internal.cache;
  opens dev.quoin.kv.spi.internal.call;
  opens dev.quoin.kv.spi.internal.connect;
  opens dev.quoin.kv.spi.internal.disk;
  opens dev.quoin.kv.spi.internal.range;
  opens dev.quoin.kv.spi.internal.retry;
  opens dev.quoin.kv.spi.internal.watch;
  opens dev.quoin.kv.spi.internal.wiring;

  uses dev.quoin.kv.spi.consensus.ConsensusFactory;
  uses dev.quoin.kv.spi.log.PhysicalLogFactory;
  uses dev.quoin.kv.spi.storage.StorageEngineFactory;
  uses dev.quoin.kv.spi.transport.PeerTransportFactory;
  uses dev.quoin.kv.spi.transport.ServerTransportFactory;
}
