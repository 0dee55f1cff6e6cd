/**
 * The code that only Quoin's own modules share. It may change in any release.
 *
 * <p>The package {@code kv} implements the API on a {@code Store}, for the embedded store and the
 * client alike, with the help of {@code transaction}, {@code lease}, {@code watch} and {@code
 * call}.
 */
module dev.quoin.kv.internal {
  requires transitive dev.quoin.kv.spi;

  exports dev.quoin.kv.internal.call;
  exports dev.quoin.kv.internal.concurrent;
  exports dev.quoin.kv.internal.engine;
  exports dev.quoin.kv.internal.kv;
  exports dev.quoin.kv.internal.lease;
  exports dev.quoin.kv.internal.status;
  exports dev.quoin.kv.internal.store;
  exports dev.quoin.kv.internal.text;
  exports dev.quoin.kv.internal.transaction;
  exports dev.quoin.kv.internal.watch;
  exports dev.quoin.kv.internal.wire;
  exports dev.quoin.kv.internal.wiring;
}
