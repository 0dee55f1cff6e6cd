package dev.quoin.kv.jcache;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/** The loader and the writer of a cache. Wraps their failures as the specification requires. */
final class Integration<K, V> implements AutoCloseable {
  private final @Nullable CacheLoader<K, V> loader;
  private final boolean readsThrough;
  private final @Nullable CacheWriter<K, V> writer;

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
    try {
      return loader == null ? Map.of() : Objects.requireNonNullElse(loader.loadAll(keys), Map.of());
    } catch (RuntimeException e) {
      throw loadFailure(e);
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
    Resources.closeQuietly(loader);
    Resources.closeQuietly(writer);
  }
}
