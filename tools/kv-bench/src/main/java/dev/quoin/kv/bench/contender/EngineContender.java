package dev.quoin.kv.bench.contender;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.StorageEngine;

/** A storage engine of Quoin or of a user. Subclasses choose the API through which it is called. */
abstract class EngineContender implements Contender {
  final StorageEngine engine;

  EngineContender(StorageEngine engine) {
    this.engine = engine;
  }

  @Override
  public Object key(byte[] key) {
    return UnsafeBytes.wrap(key);
  }

  @Override
  public Object value(byte[] value) {
    return UnsafeBytes.wrap(value);
  }

  /** Passes a value to a sink without copying it, and returns true. */
  static boolean pass(Bytes value, ValueSink sink) {
    sink.value(UnsafeBytes.array(value), UnsafeBytes.offset(value), value.length());
    return true;
  }

  static void pass(Bytes key, Bytes value, EntrySink sink) {
    sink.entry(
        UnsafeBytes.array(key),
        UnsafeBytes.offset(key),
        key.length(),
        UnsafeBytes.array(value),
        UnsafeBytes.offset(value),
        value.length());
  }

  @Override
  public boolean sync() {
    try {
      engine.sync();
      return true;
    } catch (KvException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public double indexBytesPerKey() {
    EngineStatistics statistics = engine.statistics();
    return statistics.entries() == 0
        ? Double.NaN
        : (double) statistics.indexBytes() / statistics.entries();
  }
}
