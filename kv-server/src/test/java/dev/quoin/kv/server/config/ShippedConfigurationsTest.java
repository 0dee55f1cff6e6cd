package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configurations of the manual, the archive and Compose mean the same under every name. */
@Tag("integration")
class ShippedConfigurationsTest {
  private static final Pattern EXAMPLE = Pattern.compile("```hocon\\n(.*?)```", Pattern.DOTALL);

  @Test
  void bareRelativeAndFullPathsGiveTheSameSettings(@TempDir Path directory) throws Exception {
    List<String> names = new ArrayList<>();
    for (String text : configurations()) {
      String name = names.size() + ".conf";
      Files.writeString(directory.resolve(name), text);
      Files.writeString(directory.resolve("including-" + name), "include \"" + name + "\"");
      names.add(name);
    }
    assertThat(names).hasSizeGreaterThan(10);
    // The manual's example of an include names this file.
    Files.writeString(directory.resolve("common.conf"), "quoin.store.data = shop");

    // Only another process can have the directory as its working directory.
    Process child =
        new ProcessBuilder(TestJvm.command(List.of(), Comparison.class, names.toArray()))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(child.waitFor()).as("%s", output).isZero();
  }

  private static List<String> configurations() throws IOException {
    List<String> texts = new ArrayList<>();
    for (String folder : List.of("docs", "deploy", "tools/kv-dist/src/main")) {
      try (Stream<Path> files = Files.walk(Path.of("..", folder))) {
        for (Path file : files.toList()) {
          if (file.toString().endsWith(".conf")) {
            texts.add(Files.readString(file));
          } else if (file.toString().endsWith(".md")) {
            EXAMPLE.matcher(Files.readString(file)).results().forEach(it -> texts.add(it.group(1)));
          }
        }
      }
    }
    return texts;
  }

  static final class Comparison {
    private Comparison() {}

    public static void main(String[] names) {
      for (String name : names) {
        List<String> expected = changed(Path.of(name).toAbsolutePath());
        assertThat(expected).isNotEmpty();
        for (Path bare : List.of(Path.of(name), Path.of("including-" + name))) {
          for (Path path : List.of(bare, Path.of(".").resolve(bare), bare.toAbsolutePath())) {
            assertThat(changed(path)).as("%s", path).isEqualTo(expected);
          }
        }
      }
    }

    private static List<String> changed(Path file) {
      return EffectiveSetting.list(file, Map.of()).stream()
          .filter(setting -> !setting.isDefault())
          .map(setting -> setting.name() + " = " + setting.value())
          .toList();
    }
  }
}
