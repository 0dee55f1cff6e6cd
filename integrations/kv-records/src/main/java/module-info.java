/** Tables with indexes, and work queues. Start at {@link dev.quoin.kv.records.RecordStore}. */
module dev.quoin.kv.records {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;
  requires static micrometer.core;

  exports dev.quoin.kv.records;

  // TupleCodec reads and creates the records that a queue stores.
  opens dev.quoin.kv.records to
      dev.quoin.kv.api;
}
