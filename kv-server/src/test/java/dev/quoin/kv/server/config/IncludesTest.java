package dev.quoin.kv.server.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An included file is read or refused, and never skipped. */
class IncludesTest {
  private static final String NAMED = "quoin.node.name = included";

  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), text);
  }

  private NodeConfig include(String what) throws IOException {
    return NodeConfig.read(
        write("node.conf", "include " + what.replace("DIR", directory.toString())), Map.of());
  }

  @ParameterizedTest
  @CsvSource({
    "common.conf, \"common.conf\"",
    "common.conf, \"common\"",
    "common.properties, \"common\"",
    "common, \"common\"",
    "common.hocon, \"common.hocon\"",
    "common.conf, required(\"DIR/common.conf\")",
    "common.conf, file(\"common.conf\")",
    "common.conf, \"file:DIR/common.conf\"",
    "my common.conf, url(\"file:DIR/my common.conf\")"
  })
  void existingFileIsRead(String name, String what) throws IOException {
    write(name, NAMED);
    assertThat(include(what).name()).isEqualTo("included");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"none.conf\"", "\"no/ne\"", "file(\"none\")", "classpath(\"none\")"})
  void absentFileIsRefusedWithOrWithoutRequired(String what) {
    for (String form : new String[] {what, "required(" + what + ")"}) {
      assertThatThrownBy(() -> include(form))
          .isInstanceOf(KvException.class)
          .hasMessageContainingAll("cannot include", "does not exist", "remove the include");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "conf.d, conf.d cannot be read",
    "conf.d/*.conf, wildcards",
    "unmounted.conf, link to a missing file",
    "wide.conf, UTF-16",
    "mac.conf, CR line endings",
    "secret.conf, secret.conf:1: syntax error near a secret",
    "node.conf, includes itself"
  })
  void fileThatCannotBeReadWholeIsRefused(String name, String message) throws IOException {
    write("conf.d/one.conf", NAMED);
    Files.createSymbolicLink(directory.resolve("unmounted.conf"), directory.resolve("none"));
    Files.writeString(directory.resolve("wide.conf"), NAMED, UTF_16);
    write("mac.conf", "# comment\r" + NAMED);
    write("secret.conf", "quoin.security.administrator.password = open@sesame");
    for (String form : new String[] {"\"DIR/@\"", "\"@\"", "file(\"@\")", "url(\"file:DIR/@\")"}) {
      assertThatThrownBy(() -> include(form.replace("@", name)))
          .isInstanceOf(KvException.class)
          .hasMessageContaining(message);
    }
  }

  @Test
  void nestedIncludeIsRelativeToItsOwnFileAndIsNamedAsTheSource() throws IOException {
    write("sub/outer.conf", "include \"inner.conf\"");
    Path inner = write("sub/inner.conf", NAMED);
    assertThat(EffectiveSetting.list(write("node.conf", "include \"sub/outer\""), Map.of()))
        .contains(new EffectiveSetting("quoin.node.name", "included", inner + ":1"));
  }

  @Test
  void includeIsFoundBesideALinkOrElseBesideItsTarget() throws IOException {
    write("real/common.conf", NAMED);
    Path link =
        Files.createSymbolicLink(
            directory.resolve("link.conf"), write("real/node.conf", "include \"common.conf\""));
    assertThat(NodeConfig.read(link, Map.of()).name()).isEqualTo("included");
    write("common.conf", "quoin.node.name = nearer");
    assertThat(NodeConfig.read(link, Map.of()).name()).isEqualTo("nearer");
  }

  @Test
  void textIncludesAFileByItsFullPathAndAResourceByItsName() throws IOException {
    String file = "include \"%s\"".formatted(write("common.conf", NAMED));
    assertThat(NodeConfig.parse(file, "text", Map.of()).name()).isEqualTo("included");
    String resource = "include \"dev/quoin/kv/server/config/reference\"";
    assertThat(ConfigSource.parse(resource, "text").hasPath("quoin.node.name")).isTrue();
    assertThatThrownBy(() -> ConfigSource.parse("include \"none\"", "text"))
        .hasMessageContaining("does not exist");
    // This file is in the working directory.
    assertThatThrownBy(() -> ConfigSource.parse("include \"pom.xml\"", "text"))
        .hasMessageContaining("use a full path");
  }

  @Test
  void missingNestedFileIsRefusedAndAnEmptyOneIsRead() throws IOException {
    write("common.conf", NAMED + "\ninclude \"security.conf\"");
    Path file = write("node.conf", "include \"common.conf\"");

    assertThatThrownBy(() -> NodeSettings.read(file, Map.of()))
        .hasMessageContainingAll("\"security.conf\"", "does not exist");
    write("security.conf", "");
    assertThat(NodeSettings.read(file, Map.of()).config().name()).isEqualTo("included");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"inner.conf\"", "\"inner\"", "classpath(\"jar/inner.conf\")"})
  void includeInsideAResourceIsRequiredToo(String what) throws IOException {
    write("classes/jar/outer.conf", "include " + what);
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    URL[] classPath = {directory.resolve("classes").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classPath, original)) {
      thread.setContextClassLoader(loader);

      assertThatThrownBy(() -> include("\"jar/outer\"")).hasMessageContaining("inner");
      write("classes/jar/inner.conf", NAMED);
      assertThat(include("\"jar/outer\"").name()).isEqualTo("included");
    } finally {
      thread.setContextClassLoader(original);
    }
  }
}
