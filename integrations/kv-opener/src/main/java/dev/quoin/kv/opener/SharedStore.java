package dev.quoin.kv.opener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One use of an embedded store that this process opens only once, however many application contexts
 * and cache managers name its directory. The last one to close closes the store. Thread-safe.
 */
public final class SharedStore implements AutoCloseable {
  private record Open(StoreOpener.Embedded store, List<Object> settings, AtomicInteger users) {}

  @GuardedBy("itself")
  private static final Map<Path, Open> DIRECTORIES = new HashMap<>();

  private final Path directory;
  private final Open open;
  private final AtomicBoolean closed = new AtomicBoolean();

  private SharedStore(Path directory, Open open) {
    this.directory = directory;
    this.open = open;
  }

  /** Opens a store as {@link StoreOpener#embed} does, unless it is already open. */
  public static SharedStore open(
      StoreOpener opener,
      Path directory,
      Map<String, String> tuning,
      @Nullable ClassLoader loader) {
    Path path = directory.toAbsolutePath().normalize();
    List<Object> settings =
        List.of(opener.engineName(), Map.copyOf(tuning), opener.durability(), opener.timeout());
    synchronized (DIRECTORIES) {
      Open open = DIRECTORIES.get(path);
      if (open == null) {
        open = new Open(opener.embed(directory, tuning, loader), settings, new AtomicInteger());
        DIRECTORIES.put(path, open);
      } else if (!open.settings().equals(settings)) {
        System.getLogger(SharedStore.class.getName())
            .log(
                Level.WARNING,
                "The store in {0} is already open in this process, and keeps its engine, engine settings, durability and timeout: {1} instead of {2}",
                path,
                open.settings(),
                settings);
      }
      open.users().incrementAndGet();
      return new SharedStore(path, open);
    }
  }

  /** Returns the store, which the caller must not close. */
  public StoreOpener.Embedded store() {
    return open.store();
  }

  @Override
  public void close() {
    synchronized (DIRECTORIES) {
      if (!closed.getAndSet(true) && open.users().decrementAndGet() == 0) {
        DIRECTORIES.remove(directory);
        open.store().kv().close();
      }
    }
  }
}
