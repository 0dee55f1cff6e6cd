package dev.quoin.kv.core.export;

import dev.quoin.kv.spi.internal.Internal;
import java.util.function.Consumer;

/** The content of a store or cluster at one point in time, from which it can be restored. */
@Internal
public interface Image {
  /** Returns the pools and keyspaces at that time. */
  Layout layout();

  /** Emits the rows that, applied in order to an empty store, produce the entries. Blocks. */
  void replay(Consumer<Row> sink);

  /**
   * Records that a new store with the given id is created from this image, and returns the floor of
   * its versions.
   */
  default VersionFloor reserveVersions(String copyId) {
    return VersionFloor.NONE;
  }
}
