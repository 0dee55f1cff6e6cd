package dev.quoin.kv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spring.upgrade.Library;
import dev.quoin.kv.tck.internal.ReleaseJars;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs one application beside its previous release, and on what earlier ones have stored. */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("campaign")
@Tag("compatibility")
class UpgradeIT {
  private static final String LATEST_RELEASE = "9efbc1284";
  private static final Path SAMPLES = Path.of("src/test/resources/released");
  private static final List<String> KEYS = List.of("text", "list", "pass", "shelf");

  @ParameterizedTest
  @ValueSource(strings = {"java", "json"})
  void upgradedInstanceSharesEntriesSessionsAndLocksWithAnOldOne(String format, @TempDir Path data)
      throws Exception {
    String cacheSetting = "format=" + format;
    try (Node node = start(data);
        Instance old = new Instance(classPathOf(LATEST_RELEASE), node, cacheSetting)) {
      String session = fill(old);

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

  static Stream<Path> samples() throws IOException {
    try (Stream<Path> files = Files.list(SAMPLES)) {
      return files.sorted().toList().stream();
    }
  }

  /** A sample's first line is a session's ID, and each other line a keyspace, a key and a value. */
  @ParameterizedTest
  @MethodSource("samples")
  void savedEntriesSessionsAndLocksKeepTheirMeaning(Path sample, @TempDir Path data)
      throws Exception {
    List<String> lines = Files.readAllLines(sample);
    String format = sample.toString().endsWith("-json.txt") ? "json" : "java";
    try (Node node = start(data);
        Kv kv = connect(node)) {
      for (String line : lines.subList(1, lines.size())) {
        String[] fields = line.split(" ", -1);
        kv.keyspace(fields[0]).put(decode(fields[1]), decode(fields[2]));
      }
      try (Instance upgraded = new Instance(currentClassPath(), node, "format=" + format)) {
        assertEquals("Emma", upgraded.call("cached text"));
        assertEquals("Emma", upgraded.call("cached list"));
        assertEquals("Emma", upgraded.call("session " + lines.get(0)));
        for (String key : KEYS) {
          assertEquals("Emma", upgraded.call("lent " + key), key);
        }
        // Before preview 5, a key that stores its hash code had another lock name.
        boolean hasOtherNames = sample.getFileName().toString().matches("(a6c9b045|f9ee20d7).*");
        for (String key : hasOtherNames ? List.of("text", "list") : KEYS) {
          assertEquals("false", upgraded.call("lock " + key), key);
        }
      }
    }
  }

  private static Bytes decode(String base64) {
    return Bytes.copyOf(Base64.getDecoder().decode(base64));
  }

  /** Caches, lends and locks books, and returns the ID of a session. */
  private static String fill(Instance instance) throws IOException {
    for (String key : KEYS) {
      instance.call("lend " + key + " Emma");
      assertEquals("true", instance.call("lock " + key));
    }
    instance.call("cache text Emma");
    instance.call("cache list Emma");
    return instance.call("log-in ann Emma");
  }

  private static Node start(Path data) {
    String settings =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }".formatted(data);
    return Node.start(NodeConfig.parse(settings, "test", Map.of()));
  }

  private static Kv connect(Node node) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("" + node.endpoints().get("main"))
        .build();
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

  /** Leaves out kv-json, on which only the tests depend. */
  private static List<String> currentClassPath() {
    return testClassPath().filter(part -> !part.contains("/kv-json")).toList();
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
