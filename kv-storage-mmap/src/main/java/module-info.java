/** The append-only storage engine {@link dev.quoin.kv.storage.mmap.MmapEngine}. */
module dev.quoin.kv.storage.mmap {
  requires transitive dev.quoin.kv.spi;
  // For compatibility with programs that expect this module to provide the log.
  requires transitive dev.quoin.kv.log;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;

  exports dev.quoin.kv.storage.mmap;

  provides dev.quoin.kv.spi.storage.StorageEngineFactory with
      dev.quoin.kv.storage.mmap.MmapEngineFactory;
}
