/**
 * The code that only Quoin's own modules share. It may change in any release.
 *
 * <p>The packages {@code transaction}, {@code lease}, {@code watch} and {@code call} are the half
 * of {@link dev.quoin.kv.Kv} that the embedded store and the client have in common.
 */
module dev.quoin.kv.internal {
  requires transitive dev.quoin.kv.spi;

  exports dev.quoin.kv.internal.call;
  exports dev.quoin.kv.internal.concurrent;
  exports dev.quoin.kv.internal.engine;
  exports dev.quoin.kv.internal.lease;
  exports dev.quoin.kv.internal.status;
  exports dev.quoin.kv.internal.text;
  exports dev.quoin.kv.internal.transaction;
  exports dev.quoin.kv.internal.watch;
  exports dev.quoin.kv.internal.wire;
  exports dev.quoin.kv.internal.wiring;
}
