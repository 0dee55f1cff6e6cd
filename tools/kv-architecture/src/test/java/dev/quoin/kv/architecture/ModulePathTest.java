package dev.quoin.kv.architecture;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A modular application needs to require only the modules that it calls. */
@Tag("integration")
final class ModulePathTest {
  /** The jars on the module path. LMDB's native jar has no valid module name. */
  private static final Pattern ON_THE_PATH =
      Pattern.compile(
          ".*/(kv-(api|spi|internal|cluster|opentelemetry|http|json|records|recipes|core|backup|backup-s3|log|client|member|consensus|server|storage-[a-z]+|listener|resp|transport-netty)/target/.*"
              + "|(jspecify|opentelemetry-(api|context|common)|slf4j-api|resilience4j-[a-z]+|netty-[a-z-]+|config|microraft|rocksdbjni"
              + "|lmdbjava|jnr-[a-z0-9]+|jffi|asm|jackson-[a-z0-9-]+|guice|jakarta.inject-api|guava|failureaccess|aopalliance|jose4j|cron-utils|commons-io)-[0-9][^/]*\\.jar)");

  private static final Pattern SHADED = Pattern.compile(".*netty-shaded.*");

  private static final String DESCRIPTOR =
      """
      module shop {
        requires dev.quoin.kv.client;
        requires dev.quoin.kv.core;
        requires dev.quoin.kv.http;
        requires dev.quoin.kv.json;
        requires dev.quoin.kv.member;
        requires dev.quoin.kv.opentelemetry;
        requires dev.quoin.kv.recipes;
        requires dev.quoin.kv.records;
        requires dev.quoin.kv.server;
        requires dev.quoin.kv.storage.lmdb;
        requires dev.quoin.kv.storage.mmap;
        requires dev.quoin.kv.storage.rocks;
        requires dev.quoin.kv.transport.netty;
      }
      """;

  private static final String PROGRAM =
      """
      package shop;

      import static dev.quoin.kv.Bytes.utf8;

      import dev.quoin.kv.Codec;
      import dev.quoin.kv.Kv;
      import dev.quoin.kv.client.KvClient;
      import dev.quoin.kv.core.EmbeddedKv;
      import dev.quoin.kv.records.RecordStore;
      import dev.quoin.kv.server.Node;
      import dev.quoin.kv.server.config.NodeConfig;
      import dev.quoin.kv.spi.storage.StorageEngine;
      import dev.quoin.kv.storage.lmdb.LmdbEngine;
      import dev.quoin.kv.storage.lmdb.LmdbOptions;
      import dev.quoin.kv.storage.mmap.MmapEngine;
      import dev.quoin.kv.storage.mmap.MmapOptions;
      import dev.quoin.kv.storage.rocks.RocksEngine;
      import dev.quoin.kv.storage.rocks.RocksOptions;
      import dev.quoin.kv.transport.netty.NettyTransport;
      import java.nio.file.Path;
      import java.util.List;
      import java.util.Map;

      class Shop {
        public static void main(String[] arguments) {
          Path home = Path.of(arguments[0]);
          for (StorageEngine engine :
              List.of(
                  MmapEngine.open(MmapOptions.at(home.resolve("mmap"))),
                  RocksEngine.open(RocksOptions.at(home.resolve("rocks"))),
                  LmdbEngine.open(LmdbOptions.at(home.resolve("lmdb"))))) {
            try (Kv kv = EmbeddedKv.open(engine)) {
              use(kv);
            }
          }
          String config =
              "quoin.store.data = node, quoin.listeners { main.endpoint = \\"localhost:0\\","
                  + " web { transport = http, endpoint = \\"localhost:0\\" } }";
          try (Node node = Node.start(NodeConfig.parse(config, "shop", Map.of()));
              Kv kv =
                  KvClient.builder()
                      .transport(NettyTransport.client())
                      .endpoints(node.endpoints().get("main").toString())
                      .build()) {
            use(kv);
          }
        }

        private static void use(Kv kv) {
          RecordStore.of(kv, "shop").queue("mails", Codec.utf8()).add("hello");
          kv.keyspace("users").put(utf8("a"), utf8("1"));
          System.out.println(kv.keyspace("users").get(utf8("a")).orElseThrow().value());
        }
      }
      """;

  @TempDir Path directory;

  private static String modulePath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(place -> ON_THE_PATH.matcher(place).matches())
        .filter(place -> !SHADED.matcher(place).matches())
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static String natives() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(place -> place.matches(".*/native-[0-9.-]+\\.jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  @Test
  void modularApplicationRunsAllEnginesAndANodeOnTheModulePath() throws Exception {
    Path descriptor = Files.writeString(directory.resolve("module-info.java"), DESCRIPTOR);
    Path program = directory.resolve("shop/Shop.java");
    Files.createDirectories(program.getParent());
    Files.writeString(program, PROGRAM);
    String out = directory.resolve("out").toString();
    String path = modulePath();
    assertThat(run("javac", "-d", out, "-p", path, "" + descriptor, "" + program)).isEmpty();

    String all = path + File.pathSeparator + out;
    String opens = "--add-opens=java.base/java.nio=ALL-UNNAMED";
    String more = "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED";
    assertThat(
            run(
                "java",
                opens,
                more,
                "-cp",
                natives(),
                "-p",
                all,
                "-m",
                "shop/shop.Shop",
                "" + directory))
        .isEqualTo("1\n1\n1\n1\n");
  }

  @Test
  void embeddedApplicationRunsFromAJlinkImage() throws Exception {
    Path sources = Files.createDirectories(directory.resolve("cart/cart"));
    Path descriptor =
        Files.writeString(
            directory.resolve("cart/module-info.java"),
            "module cart { requires dev.quoin.kv.core; requires dev.quoin.kv.storage.mmap; }");
    Path program =
        Files.writeString(
            sources.resolve("Cart.java"),
            """
            package cart;

            import static dev.quoin.kv.Bytes.utf8;

            import dev.quoin.kv.Kv;
            import dev.quoin.kv.core.EmbeddedKv;
            import dev.quoin.kv.storage.mmap.MmapEngine;
            import dev.quoin.kv.storage.mmap.MmapOptions;
            import java.nio.file.Path;

            class Cart {
              public static void main(String[] arguments) {
                try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(Path.of(arguments[0]))))) {
                  kv.keyspace("carts").put(utf8("a"), utf8("full"));
                  System.out.println(kv.keyspace("carts").get(utf8("a")).orElseThrow().value());
                }
              }
            }
            """);
    String out = directory.resolve("cart-out").toString();
    assertThat(run("javac", "-d", out, "-p", modulePath(), "" + descriptor, "" + program))
        .isEmpty();
    Path image = directory.resolve("image");
    String path = modulePath() + File.pathSeparator + out;
    assertThat(run("jlink", "-p", path, "--add-modules", "cart", "--output", "" + image)).isEmpty();
    String store = directory.resolve("carts").toString();
    assertThat(start(image.resolve("bin/java").toString(), "-m", "cart/cart.Cart", store))
        .isEqualTo("full\n");
  }

  @Test
  void jcacheReadsItsSettingsWithOnlyTheModulesThatTheManualLists() throws Exception {
    List<String> jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(place -> place.matches(".*/(kv-opener|kv-jcache|cache-api)-[0-9][^/]*\\.jar"))
            .toList();
    assumeTrue(jars.size() == 3, "automatic modules are jars, which \"mvn verify\" builds");
    Path program =
        Files.writeString(
            directory.resolve("Caches.java"),
            """
            import java.nio.file.Path;
            import javax.cache.Caching;
            import javax.cache.configuration.MutableConfiguration;

            void main() {
              var settings = Path.of("cache.properties").toUri();
              try (var manager = Caching.getCachingProvider().getCacheManager(settings, null)) {
                manager.createCache("users", new MutableConfiguration<>()).put("a", "1");
              }
            }
            """);
    Files.writeString(directory.resolve("cache.properties"), "quoin.data=caches", UTF_16);
    String path =
        Stream.concat(jars.stream(), Stream.of(modulePath().split(File.pathSeparator, -1)))
            .filter(place -> !place.contains("commons-io"))
            .collect(Collectors.joining(File.pathSeparator));
    String modules =
        "--add-modules=cache.api,dev.quoin.kv.core,dev.quoin.kv.storage.mmap,"
            + "dev.quoin.kv.client,dev.quoin.kv.transport.netty";

    assertThat(run("java", "-p", path, modules, "" + program)).isEmpty();
    assertThat(directory.resolve("caches")).isNotEmptyDirectory();
  }

  /** kv-transport-grpc always runs on the class path, and uses kv-internal. */
  @Test
  void internalModuleIsHiddenFromApplicationsButUsableFromTheClassPath() throws Exception {
    String text =
        """
        package plugin;

        import dev.quoin.kv.internal.concurrent.Futures;
        import java.util.concurrent.CompletableFuture;

        class Plugin {
          public static void main(String[] arguments) {
            System.out.println(Futures.join(CompletableFuture.completedFuture("linked")));
          }
        }
        """;
    Path program = Files.writeString(directory.resolve("Plugin.java"), text);
    Path descriptor =
        Files.writeString(
            directory.resolve("module-info.java"),
            "module plugin { requires dev.quoin.kv.client; }");
    String path = modulePath();
    assertThat(
            run(
                "javac",
                "-XDrawDiagnostics",
                "-d",
                "out",
                "-p",
                path,
                "" + descriptor,
                "" + program))
        .contains("compiler.err.package.not.visible");
    assertThat(run("javac", "-d", "out", "-cp", path, "" + program)).isEmpty();
    assertThat(
            run(
                "java",
                "-cp",
                "out",
                "-p",
                path,
                "--add-modules=dev.quoin.kv.client",
                "plugin.Plugin"))
        .isEqualTo("linked\n");
  }

  /** Runs a JDK tool, and returns its stdout, followed by its stderr if it fails. */
  private String run(String tool, String... arguments) throws Exception {
    return start(Path.of(System.getProperty("java.home"), "bin", tool).toString(), arguments);
  }

  private String start(String command, String... arguments) throws Exception {
    Path err = directory.resolve("err");
    Process process =
        new ProcessBuilder(Stream.concat(Stream.of(command), Stream.of(arguments)).toList())
            .directory(directory.toFile())
            .redirectError(err.toFile())
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return process.waitFor() == 0 ? output : output + Files.readString(err);
  }
}
