package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.MapFaults;
import java.nio.file.Path;

/** Reports corruption to the listener and creates the corresponding exceptions. */
public final class DamageReports {
  private final StorageListener listener;
  private volatile boolean isMuted;

  public DamageReports(StorageListener listener) {
    this.listener = listener;
  }

  /** Sets whether reports are withheld, while a finding may be due to an unusable index file. */
  public void mute(boolean muted) {
    isMuted = muted;
  }

  /**
   * Notifies the listener, and returns a DAMAGED exception for the caller to throw.
   *
   * @throws InternalError if the apparent corruption is a failed read; see {@link MapFaults}
   */
  public KvException at(Path file, long offset, String what) {
    MapFaults.surface();
    String place = file + " at offset " + offset;
    if (!isMuted) {
      listener.damaged(place);
    }
    return KvException.notApplied(
        ErrorCode.DAMAGED, place + " is damaged: " + what + " (see kv salvage)");
  }
}
