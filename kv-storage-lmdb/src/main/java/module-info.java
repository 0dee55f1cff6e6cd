/** The LMDB storage engine; see {@link dev.quoin.kv.storage.lmdb.LmdbEngine}. */
module dev.quoin.kv.storage.lmdb {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires lmdbjava;
  requires org.jnrproject.constants;
  requires org.jnrproject.ffi;
  // jnr-ffi generates classes with ASM but, as an automatic module, cannot declare that.
  requires org.objectweb.asm;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;

  exports dev.quoin.kv.storage.lmdb;

  provides dev.quoin.kv.spi.storage.StorageEngineFactory with
      dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
}
