package dev.quoin.kv.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Completes a future when the engine reports that the storage device has failed. */
final class DeviceFailureListener implements StorageListener {
  private final CompletableFuture<KvException> failure = new CompletableFuture<>();

  @Override
  public void deviceFailed(Path directory, KvException cause) {
    failure.complete(
        KvException.inDoubt(
            cause.code(),
            "the storage device of %s failed (%s); the node has stopped, and its latest writes may not be durable until it is restarted"
                .formatted(directory, cause.getMessage()),
            cause));
  }

  /** Returns a future that completes with a descriptive exception when the device fails. */
  CompletableFuture<KvException> failure() {
    return failure;
  }
}
