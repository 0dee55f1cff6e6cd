package dev.quoin.kv.internal.call;

import dev.quoin.kv.spi.runtime.Platform;

/** A keyspace of one of Quoin's own clients or stores, whose clock a test may control. */
public interface PlatformKeyspace {
  /** Returns the platform of the client or store. */
  Platform platform();
}
