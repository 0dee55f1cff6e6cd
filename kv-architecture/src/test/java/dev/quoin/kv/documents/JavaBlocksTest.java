package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.FreePorts;
import java.io.ByteArrayOutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The Java of the documents compiles and runs as it stands there. {@code directory}, and whatever
 * {@code Path.of} names, are in a directory of their own, and a node in this process takes the
 * place of {@code localhost:7400}.
 */
final class JavaBlocksTest {
  private static final String NODE = "localhost:7400";
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");

  /** A type as it would stand in a file of its own: its last line is not indented. */
  private static final Pattern TYPE =
      Pattern.compile("(?ms)^(?:(?:public|final) )*(?:class|record|interface) .*?(?:^}|\\{})$");

  /** What a document without imports leaves to the reader's editor. */
  private static final String USUAL_IMPORTS =
      Stream.of(
              "com.google.inject",
              "dev.quoin.kv",
              "dev.quoin.kv.client",
              "dev.quoin.kv.core",
              "dev.quoin.kv.json",
              "dev.quoin.kv.opentelemetry",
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
    return Block.in("java");
  }

  @ParameterizedTest
  @MethodSource("blocks")
  void runsAsItStands(Block block) throws Exception {
    if (block.text().contains("Tls.open(")) {
      try (Node secure = secureNode()) {
        run(block, String.valueOf(secure.endpoints().get("main")));
      }
    } else if (block.text().contains("Node.start(")) {
      run(block, "localhost:" + FreePorts.next(1));
    } else {
      run(block, String.valueOf(node.endpoints().get("main")));
    }
  }

  /** Makes the certificates of docs/guides/security.md, and a node that wants them. */
  private Node secureNode() {
    String certs = directory.resolve("certs").toString();
    assertThat(Commands.all().execute("certs", "create", "--dir", certs)).isZero();
    assertThat(Commands.all().execute("certs", "client", "alice", "--dir", certs)).isZero();
    String settings =
        """
        quoin.store.data = "%1$s/../secure"
        quoin.listeners.main {
          endpoint = "localhost:0"
          tls { certificate = "%1$s/node.pem", key = "%1$s/node.key", client-ca = "%1$s/ca.pem" }
        }
        """;
    return Node.start(NodeConfig.parse(settings.formatted(certs), "test", Map.of()));
  }

  private void run(Block block, String endpoint) throws Exception {
    String code =
        block.text().replace(NODE, endpoint).replace("Path.of(\"", "directory.resolveSibling(\"");
    Path classes = compile(block, source(code, importsOf(block)));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      loader
          .loadClass("Block")
          .getMethod("run", Path.class)
          .invoke(null, directory.resolve("data"));
    }
  }

  @Test
  void theDocumentsHaveJava() {
    assertThat(blocks()).hasSizeGreaterThan(5);
  }

  /** Returns the imports that the document has shown so far. */
  private static String importsOf(Block block) {
    String imports =
        blocks().stream()
            .filter(one -> one.document().equals(block.document()) && one.line() <= block.line())
            .flatMap(one -> IMPORT.matcher(one.text()).results().map(MatchResult::group))
            .distinct()
            .collect(Collectors.joining("\n"));
    return imports.isEmpty() ? USUAL_IMPORTS : imports;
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

  private Path compile(Block block, String source) throws Exception {
    Path classes = Files.createDirectories(directory.resolve("classes"));
    Path file = Files.writeString(classes.resolve("Block.java"), source);
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                said,
                said,
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                file.toString());
    assertThat(code).as("%s:%n%s", block, said.toString(StandardCharsets.UTF_8)).isZero();
    return classes;
  }
}
