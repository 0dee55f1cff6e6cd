package dev.quoin.kv.jcache;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/** The loader and the writer of a cache. Wraps their failures as the specification requires. */
final class Integration<K, V> implements AutoCloseable {
  /** The longest wait for running loads. Closing the loader may be what ends a longer one. */
  private static final long CLOSE_WAIT_MILLIS = 1000;

  private final @Nullable CacheLoader<K, V> loader;
  private final boolean readsThrough;
  private final @Nullable CacheWriter<K, V> writer;

  /** Each call of {@link #loadAll} holds the read lock, so that {@link #close} can wait for it. */
  private final ReadWriteLock loads = new ReentrantReadWriteLock();

  private volatile boolean isLoaderClosed;

  @SuppressWarnings("unchecked") // A writer of supertypes only consumes keys and values.
  Integration(CompleteConfiguration<K, V> configuration) {
    this.loader = Resources.create(configuration.getCacheLoaderFactory());
    this.readsThrough = loader != null && configuration.isReadThrough();
    this.writer =
        configuration.isWriteThrough()
            ? (CacheWriter<K, V>) Resources.create(configuration.getCacheWriterFactory())
            : null;
  }

  boolean hasLoader() {
    return loader != null;
  }

  boolean readsThrough() {
    return readsThrough;
  }

  boolean writesThrough() {
    return writer != null;
  }

  /** Returns the loaded value, or null if there is none or the cache does not read through. */
  @Nullable V readThrough(K key) {
    try {
      return loader != null && readsThrough ? loader.load(key) : null;
    } catch (RuntimeException e) {
      throw loadFailure(e);
    }
  }

  Map<K, V> loadAll(Collection<K> keys) {
    loads.readLock().lock();
    try {
      // A background load can outlive its cache, and a closed loader might reopen its connection.
      if (isLoaderClosed) {
        throw new CacheLoaderException("The cache was closed before the entries were loaded");
      }
      return loader == null ? Map.of() : Objects.requireNonNullElse(loader.loadAll(keys), Map.of());
    } catch (RuntimeException e) {
      throw loadFailure(e);
    } finally {
      loads.readLock().unlock();
    }
  }

  private static CacheLoaderException loadFailure(RuntimeException e) {
    return e instanceof CacheLoaderException known ? known : new CacheLoaderException(e);
  }

  /** Calls the writer, if the cache writes through. */
  void write(Consumer<CacheWriter<K, V>> call) {
    try {
      if (writer != null) {
        call.accept(writer);
      }
    } catch (RuntimeException e) {
      throw e instanceof CacheWriterException ? e : new CacheWriterException(e);
    }
  }

  @Override
  public void close() {
    if (loader instanceof AutoCloseable) {
      isLoaderClosed = true;
      awaitLoads();
      Resources.closeQuietly(loader);
    }
    Resources.closeQuietly(writer);
  }

  private void awaitLoads() {
    try {
      if (loads.writeLock().tryLock(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        loads.writeLock().unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
