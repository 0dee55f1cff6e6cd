package dev.quoin.kv.boot;

import dev.quoin.kv.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Predicate;
import org.springframework.util.ClassUtils;

/**
 * Loads kv-json and Jackson 3 from copies inside the starter's jar. They are no dependencies,
 * because Hibernate and Spring change how they map JSON when they find Jackson's databind on the
 * class path.
 *
 * <p>An application that has Jackson 3 itself keeps using it, so that all its annotations apply.
 * Otherwise only the package of annotations that Jackson 2 and 3 share comes from the application.
 */
final class JsonLoader extends ClassLoader {
  private static final String COPIES = "META-INF/quoin/json/";
  private static final String CODECS = "dev.quoin.kv.json.";
  private static final String JACKSON = "tools.jackson.";

  private final boolean hasOwnJackson;

  private JsonLoader(ClassLoader parent) {
    super("quoin-json", parent);
    this.hasOwnJackson = ClassUtils.isPresent(JACKSON + "databind.ObjectMapper", parent);
  }

  /** Calls {@code PolymorphicJsonCodec.of}. */
  @SuppressWarnings("unchecked") // That is its type.
  static Codec<Object> codec(ClassLoader loader, Predicate<Class<?>> trusted, String setting) {
    try {
      return (Codec<Object>)
          new JsonLoader(JsonLoader.class.getClassLoader())
              .loadClass(CODECS + "PolymorphicJsonCodec")
              .getMethod("of", ClassLoader.class, Predicate.class, String.class)
              .invoke(null, loader, trusted, setting);
    } catch (ReflectiveOperationException e) {
      throw new StartupException(
          "Cannot load the JSON codec for quoin.cache.format=json.",
          "Keep " + COPIES + " when you repackage the starter, or add dev.quoin:kv-json.",
          e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    boolean prefersCopy = !hasOwnJackson && (name.startsWith(CODECS) || name.startsWith(JACKSON));
    if (!prefersCopy) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    String file = COPIES + name.replace('.', '/') + ".classdata";
    try (InputStream in = getParent().getResourceAsStream(file)) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = in.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
