package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.file.Path;
import java.util.List;

/** Engines that take a failed device wrongly. */
final class DeviceMutants {
  private static final String TEST = "aFailedSyncIsReportedOnceAndFailsLaterWrites";

  private DeviceMutants() {}

  static List<Mutant> all() {
    Class<?> durabilities = StorageEngineTck.Durabilities.class;
    return List.of(
        Mutant.of("a failed sync is passed over", durabilities, TEST, PassedOver::new),
        Mutant.of("a failed sync is called harmless", durabilities, TEST, Harmless::new),
        Mutant.opening(
            "a failed device is not told",
            durabilities,
            TEST,
            (directory, platform, listener, settings) ->
                Mutant.reference().open(directory, platform, StorageListener.NONE, settings)),
        Mutant.opening(
            "a failed device is told twice",
            durabilities,
            TEST,
            (directory, platform, listener, settings) ->
                Mutant.reference()
                    .open(
                        directory,
                        platform,
                        StorageListener.both(listener, again(listener)),
                        settings)));
  }

  private static StorageListener again(StorageListener listener) {
    return new StorageListener() {
      @Override
      public void deviceFailed(Path directory, KvException failure) {
        listener.deviceFailed(directory, failure);
      }
    };
  }

  private static final class PassedOver extends ForwardingEngine {
    PassedOver(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      try {
        engine.put(table, key, head, body, durability);
      } catch (KvException e) {
        if (e.outcome() != Outcome.IN_DOUBT) {
          throw e;
        }
      }
    }
  }

  private static final class Harmless extends ForwardingEngine {
    Harmless(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      try {
        engine.put(table, key, head, body, durability);
      } catch (KvException e) {
        throw KvException.notApplied(ErrorCode.IO_ERROR, "it did not happen", e);
      }
    }
  }
}
