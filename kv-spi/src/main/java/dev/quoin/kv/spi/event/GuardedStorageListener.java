package dev.quoin.kv.spi.event;

import dev.quoin.kv.KvException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Forwards each event to its listeners in order, each through its own {@link ListenerGuard}. */
final class GuardedStorageListener implements StorageListener {
  private final List<StorageListener> listeners;
  private final List<ListenerGuard> guards;

  GuardedStorageListener(StorageListener... listeners) {
    this.listeners = Arrays.asList(listeners);
    this.guards = this.listeners.stream().map(ListenerGuard::new).toList();
  }

  private void forward(Consumer<StorageListener> event) {
    for (int i = 0; i < listeners.size(); i++) {
      StorageListener listener = listeners.get(i);
      guards.get(i).tell(() -> event.accept(listener));
    }
  }

  @Override
  public void synced(long nanos, long writes) {
    forward(listener -> listener.synced(nanos, writes));
  }

  @Override
  public void compactionStarted(long bytes) {
    forward(listener -> listener.compactionStarted(bytes));
  }

  @Override
  public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
    forward(listener -> listener.compactionEnded(nanos, bytesRead, bytesWritten));
  }

  @Override
  public void stalled(long nanos) {
    forward(listener -> listener.stalled(nanos));
  }

  @Override
  public void damaged(String place) {
    forward(listener -> listener.damaged(place));
  }

  @Override
  public void tailCut(String file, long bytes) {
    forward(listener -> listener.tailCut(file, bytes));
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    forward(listener -> listener.indexMemoryLow(indexBytes, limitBytes));
  }

  @Override
  public void backgroundFailed(Throwable error) {
    forward(listener -> listener.backgroundFailed(error));
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    forward(listener -> listener.deviceFailed(directory, failure));
  }

  @Override
  public void hint(String message) {
    forward(listener -> listener.hint(message));
  }
}
