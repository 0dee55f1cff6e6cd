/** The log that all replicas of a node share: {@link dev.quoin.kv.storage.mmap.log.MmapLog}. */
module dev.quoin.kv.log {
  requires transitive dev.quoin.kv.spi;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.storage.mmap.log;

  provides dev.quoin.kv.spi.log.PhysicalLogFactory with
      dev.quoin.kv.storage.mmap.log.MmapLogFactory;
}
