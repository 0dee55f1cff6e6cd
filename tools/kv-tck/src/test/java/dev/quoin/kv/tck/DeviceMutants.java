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

/** Engines that mishandle a device failure. */
final class DeviceMutants {
  private static final String TEST = "aFailedSyncIsReportedOnceAndFailsLaterWrites";

  private DeviceMutants() {}

  static List<Mutant> all() {
    Class<?> durabilities = StorageEngineTck.Durabilities.class;
    return List.of(
        Mutant.of("a failed sync is ignored", durabilities, TEST, IgnoresFailure::new),
        Mutant.of(
            "a failed sync is reported as NOT_APPLIED", durabilities, TEST, ClaimsNotApplied::new),
        Mutant.opening(
            "a device failure is not reported",
            durabilities,
            TEST,
            (directory, platform, listener, settings) ->
                Mutant.reference().open(directory, platform, StorageListener.NONE, settings)),
        Mutant.opening(
            "a device failure is reported twice",
            durabilities,
            TEST,
            (directory, platform, listener, settings) ->
                Mutant.reference()
                    .open(
                        directory,
                        platform,
                        StorageListener.both(listener, deviceFailuresOnly(listener)),
                        settings)));
  }

  private static StorageListener deviceFailuresOnly(StorageListener listener) {
    return new StorageListener() {
      @Override
      public void deviceFailed(Path directory, KvException failure) {
        listener.deviceFailed(directory, failure);
      }
    };
  }

  private static final class IgnoresFailure extends ForwardingEngine {
    IgnoresFailure(StorageEngine engine) {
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

  private static final class ClaimsNotApplied extends ForwardingEngine {
    ClaimsNotApplied(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      try {
        engine.put(table, key, head, body, durability);
      } catch (KvException e) {
        throw KvException.notApplied(ErrorCode.IO_ERROR, "write not applied", e);
      }
    }
  }
}
