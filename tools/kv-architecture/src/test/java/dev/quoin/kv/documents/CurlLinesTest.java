package dev.quoin.kv.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code curl} examples of {@code docs/reference/http.md} in order. */
@Tag("campaign")
final class CurlLinesTest {
  private static final Path DOCUMENT = Path.of("docs/reference/http.md");

  /** A command, followed by its expected status in a comment. */
  private static final Pattern LINE =
      Pattern.compile("curl (?<words>.*?) +# (?<status>\\d{3})\\b.*");

  @Test
  void curlExamplesInTheManualReturnTheDocumentedStatus(@TempDir Path directory) throws Exception {
    String config =
        "quoin { store.data = \"%s\", listeners.web { transport = http, endpoint = \"localhost:0\" } }"
            .formatted(directory);
    List<String> lines =
        Manual.CURRENT.lines(DOCUMENT).stream().filter(line -> line.startsWith("curl ")).toList();
    assertThat(lines).isNotEmpty();
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()))) {
      String port = String.valueOf(node.endpoints().get("web").port());
      for (String line : lines) {
        Matcher parts = LINE.matcher(line);
        assertThat(parts.matches()).as(line).isTrue();
        String typed = "curl -s -w '\\n%{http_code}' " + parts.group("words").replace("7403", port);
        Process curl = new ProcessBuilder("bash", "-c", typed).redirectErrorStream(true).start();
        assertThat(new String(curl.getInputStream().readAllBytes(), UTF_8))
            .as(line)
            .endsWith("\n" + parts.group("status"));
      }
    }
  }
}
