package dev.quoin.kv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spring.upgrade.Library;
import dev.quoin.kv.tck.internal.ReleaseJars;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;

/** Runs one application on the jars of an earlier release, and beside it on today's. */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("campaign")
@Tag("compatibility")
class UpgradeIT {
  private static final List<String> KEYS = List.of("text", "list", "pass", "shelf");

  @ParameterizedTest
  @CsvSource({
    "f9ee20d7,ttl=1h",
    "63bbb00e,format=java",
    "63bbb00e,format=json",
    "74a8bc88,format=java",
    "74a8bc88,format=json",
    "1917e7f0,format=java",
    "1917e7f0,format=json",
    "70fc8dc2,format=java",
    "70fc8dc2,format=json",
    "9d5fe259,format=java",
    "9d5fe259,format=json",
    "ed063c60,format=java",
    "ed063c60,format=json",
    "03319ae3,format=java",
    "03319ae3,format=json",
    "22d3d335,format=java",
    "22d3d335,format=json",
    "85f17b771,format=java",
    "85f17b771,format=json"
  })
  void upgradedInstanceSharesEntriesSessionsAndLocksWithAnOldOne(
      String release, String cacheSetting, @TempDir Path data) throws Exception {
    String settings =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }".formatted(data);
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()));
        Instance old = new Instance(classPathOf(release), node, cacheSetting)) {
      for (String key : KEYS) {
        old.call("lend " + key + " Emma");
        assertEquals("true", old.call("lock " + key));
      }
      old.call("cache text Emma");
      old.call("cache list Emma");
      String session = old.call("log-in ann Emma");

      try (Instance upgraded = new Instance(currentClassPath(), node, cacheSetting)) {
        assertEquals("Emma", upgraded.call("cached text"));
        assertEquals("Emma", upgraded.call("cached list"));
        assertEquals("Emma", upgraded.call("session " + session));
        upgraded.call("cache text Ulysses");
        assertEquals("Ulysses", old.call("cached text"));
        assertEquals("Ulysses", old.call("session " + upgraded.call("log-in bob Ulysses")));
        for (String key : KEYS) {
          assertSharesEntry(old, upgraded, key);
          assertSharesLock(old, upgraded, key);
        }
      }
    }
  }

  private static void assertSharesEntry(Instance old, Instance upgraded, String key)
      throws IOException {
    assertEquals("false", upgraded.call("lend-if-free " + key + " Ulysses"), key);
    assertEquals("Emma", upgraded.call("lent " + key), key);
    upgraded.call("lend " + key + " Ulysses");
    assertEquals("Ulysses", old.call("lent " + key), key);
    upgraded.call("return " + key);
    assertEquals("none", old.call("lent " + key), key);
  }

  private static void assertSharesLock(Instance old, Instance upgraded, String key)
      throws IOException {
    assertEquals("false", upgraded.call("lock " + key), key);
    old.call("unlock " + key);
    assertEquals("true", upgraded.call("lock " + key), key);
    assertEquals("false", old.call("lock " + key), key);
    upgraded.call("unlock " + key);
    assertEquals("true", old.call("lock " + key), key);
  }

  private static Stream<String> testClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
  }

  private static List<String> classPathOf(String release) throws IOException {
    Stream<String> libraries = testClassPath().filter(part -> !part.matches(".*/kv-[^/]*\\.jar"));
    return Stream.concat(Stream.of(ReleaseJars.of(release) + "/*"), libraries).toList();
  }

  /** Leaves out what only the tests depend on: kv-json, and Jackson 2 under Spring Boot 4. */
  private static List<String> currentClassPath() {
    String jackson2 = ".*/com/fasterxml/jackson/(core/jackson-databind|datatype)/.*";
    boolean hasJackson2 = SpringBootVersion.getVersion().startsWith("3.");
    return testClassPath()
        .filter(part -> !part.contains("/kv-json") && (hasJackson2 || !part.matches(jackson2)))
        .toList();
  }

  private static final class Instance implements AutoCloseable {
    private final Process process;
    private final BufferedReader output;
    private final List<String> log = new ArrayList<>();

    Instance(List<String> classPath, Node node, String cacheSetting) throws IOException {
      process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  String.join(File.pathSeparator, classPath),
                  Library.class.getName(),
                  "--server.address=127.0.0.1",
                  "--server.port=0",
                  "--spring.config.name=none",
                  "--quoin.endpoints=" + node.endpoints().get("main"),
                  "--quoin.cache." + cacheSetting)
              .redirectErrorStream(true)
              .start();
      output = process.inputReader(UTF_8);
    }

    String call(String command) throws IOException {
      process.getOutputStream().write((command + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(Library.REPLY)) {
          return line.substring(Library.REPLY.length());
        }
        log.add(line);
      }
      throw new AssertionError(command + " ended the application:\n" + String.join("\n", log));
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
