package dev.quoin.kv.spring;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;

/** Loads the starter's JSON codec in applications that lack kv-json, and some or all of Jackson. */
class JsonCopyTest {
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  @JsonIncludeProperties({"shortTitle", "short_title", "pages", "length"})
  record Book(String shortTitle, @JsonProperty("length") int pages) {}

  /** Returns the JSON of a value that has come back whole. */
  public static final class Application implements Callable<String> {
    @Override
    @SuppressWarnings("unchecked") // That is its type.
    public String call() throws ReflectiveOperationException {
      Method factory =
          Class.forName("dev.quoin.kv.boot.JsonLoader")
              .getDeclaredMethod("codec", ClassLoader.class, Predicate.class, String.class);
      factory.setAccessible(true);
      Predicate<Class<?>> trusted = Book.class::equals;
      var codec = (Codec<Object>) factory.invoke(null, Book.class.getClassLoader(), trusted, "");
      Bytes json = codec.encode(new Book("Emma", 474));
      assertEquals(new Book("Emma", 474), codec.decode(json));
      return json.toUtf8();
    }
  }

  /** If this fails, set spring-boot.jackson.version in the root POM. */
  @Test
  void copyIsTheJacksonThatSpringBootSelects() throws IOException {
    String file = "tools/jackson/databind/cfg/PackageVersion.class";
    try (InputStream own = ClassLoader.getSystemResourceAsStream(file);
        InputStream copy =
            ClassLoader.getSystemResourceAsStream("META-INF/quoin/json/" + file + "data")) {
      assertArrayEquals(own.readAllBytes(), copy.readAllBytes());
    }
  }

  @Test
  void applicationWithJackson3GetsAllItsAnnotations() throws Exception {
    assertStores("\"short_title\":\"Emma\",\"length\":474}", "kv-json");
  }

  @Test
  void applicationWithOnlyTheSharedAnnotationsGetsThose() throws Exception {
    assertStores("\"shortTitle\":\"Emma\",\"length\":474}", "kv-json", "jackson-databind");
  }

  @Test
  void applicationWithoutJacksonGetsTheFields() throws Exception {
    assertStores(
        "\"shortTitle\":\"Emma\",\"pages\":474}",
        "kv-json",
        "jackson-databind",
        "jackson-annotations");
  }

  private static void assertStores(String fields, String... missing) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String part : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (List.of(missing).stream().noneMatch(part::contains)) {
        jars.add(Path.of(part).toUri().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var application =
          (Callable<?>)
              loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      String json = (String) application.call();
      assertTrue(json.endsWith(fields), json);
    }
  }
}
