package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.MapFaults;
import java.nio.file.Path;

/** Reports corruption to the listener and creates the corresponding exceptions. */
public final class DamageReports {
  private final StorageListener listener;

  public DamageReports(StorageListener listener) {
    this.listener = listener;
  }

  /**
   * Notifies the listener, and returns a DAMAGED exception for the caller to throw.
   *
   * @throws InternalError if the apparent corruption is a failed read; see {@link MapFaults}
   */
  public KvException at(Path file, long offset, String what) {
    MapFaults.surface();
    String place = file + " at offset " + offset;
    listener.damaged(place);
    return KvException.notApplied(
        ErrorCode.DAMAGED, place + " is damaged: " + what + " (see kv salvage)");
  }
}
