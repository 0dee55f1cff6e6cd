package dev.quoin.kv.jcache;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import javax.cache.configuration.Factory;
import org.jspecify.annotations.Nullable;

/** Creates, closes and unwraps the objects of the JCache API. */
final class Resources {
  static final Logger LOG = System.getLogger(QuoinCache.class.getName());

  private Resources() {}

  static <T> @Nullable T create(@Nullable Factory<T> factory) {
    return factory == null ? null : factory.create();
  }

  /** Closes an object if it can be closed. The specification requires failures to be ignored. */
  static void closeQuietly(@Nullable Object resource) {
    if (resource instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        LOG.log(Level.WARNING, "Cannot close " + resource, e);
      }
    }
  }

  static <T> T unwrap(Object object, Class<T> type) {
    if (!type.isInstance(object)) {
      throw new IllegalArgumentException("Cannot unwrap to " + type.getName());
    }
    return type.cast(object);
  }
}
