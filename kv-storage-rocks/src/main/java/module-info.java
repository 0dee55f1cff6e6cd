/** The RocksDB storage engine; see {@link dev.quoin.kv.storage.rocks.RocksEngine}. */
module dev.quoin.kv.storage.rocks {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires rocksdbjni;
  requires static com.google.guice;

  exports dev.quoin.kv.storage.rocks;

  provides dev.quoin.kv.spi.storage.StorageEngineFactory with
      dev.quoin.kv.storage.rocks.RocksEngineFactory;
}
