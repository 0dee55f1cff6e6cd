/** The append-only storage engine {@link dev.quoin.kv.storage.mmap.MmapEngine}. */
module dev.quoin.kv.storage.mmap {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;

  exports dev.quoin.kv.storage.mmap;

  provides dev.quoin.kv.spi.storage.StorageEngineFactory with
      dev.quoin.kv.storage.mmap.MmapEngineFactory;
}
