package dev.quoin.kv.core.history;

import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** The changes of one or more consecutive writes. Immutable. */
public sealed interface ChangeBlock permits ChangeBlock.Recent, EncodedChanges {
  List<StoredChange> changes();

  /** Returns the approximate memory use. */
  long bytes();

  /** Returns one of this block's changes in a form that does not keep the block in memory. */
  default Response.Changed detach(Response.Changed changed) {
    return changed;
  }

  /** Changes held as objects, which all up-to-date watches share. */
  record Recent(List<StoredChange> changes, long bytes) implements ChangeBlock {
    public static Recent of(List<StoredChange> changes) {
      long bytes = 0;
      for (StoredChange change : changes) {
        bytes += change.bytes();
      }
      return new Recent(changes, bytes);
    }
  }
}
