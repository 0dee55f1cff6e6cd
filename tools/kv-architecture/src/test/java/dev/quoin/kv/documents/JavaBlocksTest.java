package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.FreePorts;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Compiles and runs the Java blocks of the manual. A block with a package declaration is a source
 * file: it is compiled with the earlier source files of its page, and its {@code main} method or
 * its tests are run. So is a block with a top-level {@code main} method. Any other block is a
 * snippet of statements and types.
 *
 * <p>The variable {@code directory} and the paths passed to {@code Path.of} point into a temporary
 * directory, and a node in this process replaces {@code localhost:7400}.
 */
@Tag("integration")
final class JavaBlocksTest {
  private static final String NODE = "localhost:7400";
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");

  private static final Pattern SOURCE_FILE =
      Pattern.compile("(?ms)\\Apackage ([\\w.]+);.*?^(?:(?:public|final) )*class (\\w+)");

  private static final Pattern COMPACT_SOURCE_FILE = Pattern.compile("(?m)^void main\\(");

  /** Subclasses of the conformance kits declare no tests, so they are only compiled. */
  private static final Pattern TEST = Pattern.compile("@(?:Test|SimulatedCluster)\\b");

  /** A top-level type declaration, whose last line is not indented. */
  private static final Pattern TYPE =
      Pattern.compile(
          "(?ms)^(?:(?:public|final) )*(?:class|record|interface) (?:[^{]*\\{}|.*?^})$");

  /** The imports for pages that show none. */
  private static final String USUAL_IMPORTS =
      Stream.of(
              "com.google.inject",
              "dev.quoin.kv",
              "dev.quoin.kv.client",
              "dev.quoin.kv.core",
              "dev.quoin.kv.json",
              "dev.quoin.kv.member",
              "dev.quoin.kv.nearcache",
              "dev.quoin.kv.opentelemetry",
              "dev.quoin.kv.records",
              "dev.quoin.kv.server",
              "dev.quoin.kv.server.config",
              "dev.quoin.kv.spi.storage",
              "dev.quoin.kv.spi.tls",
              "dev.quoin.kv.spi.trace",
              "dev.quoin.kv.storage.lmdb",
              "dev.quoin.kv.storage.mmap",
              "dev.quoin.kv.storage.rocks",
              "dev.quoin.kv.transport.grpc",
              "dev.quoin.kv.transport.netty",
              "io.opentelemetry.api",
              "java.nio.file",
              "java.time",
              "java.util")
          .map(name -> "import " + name + ".*;")
          .collect(Collectors.joining(" ", "import static dev.quoin.kv.Bytes.utf8; ", ""));

  @TempDir static Path nodeDirectory;
  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // startNode
  private static Node node;

  @BeforeAll
  static void startNode() {
    String settings = "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }";
    node = Node.start(NodeConfig.parse(settings.formatted(nodeDirectory), "test", Map.of()));
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  static List<Block> blocks() {
    return blocksOf(Manual.CURRENT);
  }

  static List<Block> releasedBlocks() {
    return blocksOf(Manual.released());
  }

  private static List<Block> blocksOf(Manual manual) {
    // Those are the files of an application, which has its own tests.
    return manual.blocks("java").stream()
        .filter(block -> !block.document().equals(HelpDeskPageTest.PAGE))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releasedBlocks")
  @Tag("compatibility")
  void javaExampleOfTheLatestReleaseCompilesAndRuns(Block block) throws Exception {
    javaExampleInTheManualCompilesAndRuns(block);
  }

  @ParameterizedTest
  @MethodSource("blocks")
  void javaExampleInTheManualCompilesAndRuns(Block block) throws Exception {
    if (block.text().contains("Tls.open(")) {
      try (Node secure = secureNode()) {
        run(block, String.valueOf(secure.endpoints().get("main")));
      }
    } else if (block.text().contains("KvMember.builder(")) {
      int port = FreePorts.next(2);
      run(block, "localhost:%s/%s".formatted(port, port + 1));
    } else if (block.text().contains("Node.start(") || block.text().contains("Node.builder(")) {
      run(block, "localhost:" + FreePorts.next(1));
    } else {
      run(block, String.valueOf(node.endpoints().get("main")));
    }
  }

  /** Creates the certificates of docs/guides/security.md, and starts a node that requires them. */
  private Node secureNode() {
    String certs = directory.resolve("certs").toString();
    assertThat(Commands.all().execute("certs", "create", "--dir", certs)).isZero();
    String clients = directory.resolve("clients").toString();
    assertThat(Commands.all().execute("certs", "create", "--dir", clients)).isZero();
    assertThat(Commands.all().execute("certs", "client", "alice", "--dir", clients)).isZero();
    String settings =
        """
        quoin.store.data = "%1$s/../secure"
        quoin.listeners.main {
          endpoint = "localhost:0"
          tls { certificate = "%1$s/node.pem", key = "%1$s/node.key", client-ca = "%2$s/ca.pem" }
        }
        """;
    return Node.start(NodeConfig.parse(settings.formatted(certs, clients), "test", Map.of()));
  }

  private void run(Block block, String endpoint) throws Exception {
    Matcher file = SOURCE_FILE.matcher(block.text());
    if (file.find()) {
      runSourceFile(block, file.group(1) + "." + file.group(2), endpoint);
      return;
    }
    if (COMPACT_SOURCE_FILE.matcher(block.text()).find()) {
      try (URLClassLoader loader = compile(block, Map.of("Program", code(block, endpoint)))) {
        runInstanceMain(loader.loadClass("Program"));
      }
      return;
    }
    String snippet = source(code(block, endpoint), importsOf(block));
    try (URLClassLoader loader = compile(block, Map.of("Block", snippet))) {
      loader
          .loadClass("Block")
          .getMethod("run", Path.class)
          .invoke(null, directory.resolve("data"));
    }
  }

  private void runSourceFile(Block block, String className, String endpoint) throws Exception {
    Map<String, String> sources = new HashMap<>();
    for (Block earlier : blocksUpTo(block)) {
      Matcher file = SOURCE_FILE.matcher(earlier.text());
      if (file.find()) {
        sources.put(file.group(2), code(earlier, endpoint));
      }
    }
    try (URLClassLoader loader = compile(block, sources)) {
      Class<?> type = loader.loadClass(className);
      if (block.text().contains("static void main(")) {
        type.getMethod("main", String[].class).invoke(null, (Object) new String[0]);
      } else if (block.text().contains("void main(")) {
        runInstanceMain(type);
      } else if (TEST.matcher(block.text()).find()) {
        runTests(type);
      }
    }
  }

  private static void runInstanceMain(Class<?> type) throws Exception {
    Constructor<?> constructor = type.getDeclaredConstructor();
    Method main = type.getDeclaredMethod("main");
    constructor.setAccessible(true);
    main.setAccessible(true);
    main.invoke(constructor.newInstance());
  }

  private static void runTests(Class<?> type) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request().selectors(selectClass(type)).build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    if (!summary.getFailures().isEmpty()) {
      throw new AssertionError(type + " failed", summary.getFailures().get(0).getException());
    }
    assertThat(summary.getTestsSucceededCount()).as("tests of %s", type).isPositive();
  }

  private String code(Block block, String endpoint) {
    return block
        .text()
        .replace(NODE, endpoint)
        .replace("Path.of(\"", "Path.of(\"" + directory + "/");
  }

  /** Returns the blocks of the page, up to and including this one. */
  private static List<Block> blocksUpTo(Block block) {
    return blocksOf(block.manual()).stream()
        .filter(one -> one.document().equals(block.document()) && one.line() <= block.line())
        .toList();
  }

  @Test
  void moreThanFiveJavaExamplesAreExtractedFromTheManual() {
    assertThat(blocks()).hasSizeGreaterThan(5);
  }

  /** Returns the imports that the document has shown so far. */
  private static String importsOf(Block block) {
    String imports =
        blocksUpTo(block).stream()
            .flatMap(one -> IMPORT.matcher(one.text()).results().map(MatchResult::group))
            .distinct()
            .collect(Collectors.joining("\n"));
    // A compact source file imports java.base without saying so.
    boolean isCompact =
        blocksUpTo(block).stream().anyMatch(one -> COMPACT_SOURCE_FILE.matcher(one.text()).find());
    return imports.isEmpty()
        ? USUAL_IMPORTS
        : imports + (isCompact ? "\nimport module java.base;" : "");
  }

  private static String source(String code, String imports) {
    String types =
        TYPE.matcher(code)
            .results()
            .map(found -> "static " + found.group())
            .collect(Collectors.joining("\n"));
    String statements = TYPE.matcher(IMPORT.matcher(code).replaceAll("")).replaceAll("");
    return """
    %s
    @SuppressWarnings("all")
    public final class Block {
    %s
      public static void run(java.nio.file.Path directory) throws Exception {
    %s
      }
    }
    """
        .formatted(imports, types, statements);
  }

  /** Compiles sources, given by the simple names of their classes, and returns their loader. */
  private URLClassLoader compile(Block block, Map<String, String> sources) throws Exception {
    Path classes = Files.createDirectories(directory.resolve("classes"));
    String classPath = System.getProperty("java.class.path");
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-d", classes.toString(), "-cp", classPath));
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = classes.resolve(source.getKey() + ".java");
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, output, output, arguments.toArray(String[]::new));
    assertThat(code).as("%s:%n%s", block, output.toString(StandardCharsets.UTF_8)).isZero();
    return new URLClassLoader(new URL[] {classes.toUri().toURL()});
  }
}
