package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings come from files that the environment names, and secrets are never printed. */
class ValueFileTest {
  private static final String PASSWORD = "QUOIN_SECURITY_ADMINISTRATOR_PASSWORD";
  private static final String PASSWORD_FILE = PASSWORD + "_FILE";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void settingReadFromAFileIsStrippedOfItsByteOrderMarkAndTrailingNewlines(String encoding)
      throws IOException {
    for (String end : List.of("", "\n", "\r\n", "\r", "\n\n")) {
      String file = file("\uFEFFsé same " + end, encoding);
      assertThat(read(Map.of(PASSWORD_FILE, file)).security().password()).isEqualTo("sé same ");
    }
  }

  @Test
  void nodeNameAndFoundersCanBeReadFromValueFiles() throws IOException {
    NodeConfig config =
        read(
            Map.of(
                "QUOIN_NODE_NAME_FILE",
                file(" n1 \n"),
                "QUOIN_CLUSTER_FOUNDERS_N1_FILE",
                file("a:1")));
    assertThat(config.cluster().founders()).isEqualTo(Map.of("n1", new Endpoint("a", 1)));
  }

  @Test
  void environmentVariableOfAPathSettingIsNotReadAsAFileReference() throws IOException {
    String file = file("audit.log");
    assertThat(read(Map.of("QUOIN_SECURITY_AUDIT_FILE", file)).security().audit().file())
        .isEqualTo(Path.of(file));
    assertThat(read(Map.of("QUOIN_SECURITY_AUDIT_FILE_FILE", file)).security().audit().file())
        .isEqualTo(Path.of("audit.log"));
  }

  @Test
  void substitutedEnvironmentVariableIsNotReadAsAFileReference() {
    String variable = "QUOIN_SECURITY_TOKENS_KEYS_FILE";
    String text = "quoin.security.tokens.keys = ${" + variable + "}";
    assertThat(NodeConfig.parse(text, "text", Map.of(variable, "k.pem")).security().tokens().keys())
        .isEqualTo(Path.of("k.pem"));
  }

  @Test
  void valueFileErrorsDoNotRevealTheSecret() throws IOException {
    invalid(Map.of(PASSWORD_FILE, file("sesame"), PASSWORD, "sesame"), "are both set");
    invalid(Map.of(PASSWORD_FILE, "sesame"), "does not exist");
    invalid(Map.of(PASSWORD_FILE, ""), "empty");
    invalid(Map.of(PASSWORD_FILE, directory.toString()), PASSWORD_FILE);
    invalid(Map.of(PASSWORD_FILE, file("\n")), "is empty");
    invalid(Map.of(PASSWORD_FILE, file("sesame\nmore")), "has 2 lines");
    invalid(Map.of(PASSWORD_FILE, file("sesame".repeat(20_000))), "larger than");
    invalid(Map.of(PASSWORD_FILE, file("sesame é", "ISO-8859-1")), "save it as UTF-8");
    invalid(Map.of(PASSWORD, "sesame\uFFFD"), "text in UTF-8");
    invalid(Map.of("QUOIN_DISPATCH_QUEUE_FILE", file("sesame")), "expected: a number");
    invalid(Map.of("QUOIN_NODE_NAEM_FILE", "x"), "did you mean QUOIN_NODE_NAME_FILE?");
    invalid(
        Map.of("QUOIN_SECURITY_TOKENS_KEYS_FILE", file("{\"k\":\"sesame\"}")),
        "set QUOIN_SECURITY_TOKENS_KEYS instead");
  }

  @ParameterizedTest
  @ValueSource(strings = {"open,sesame!", "[sesame]", "a,sesame\n}"})
  void syntaxErrorInAPasswordDoesNotRevealThePassword(String password) throws IOException {
    Path file = Path.of(file("quoin.security.administrator.password = " + password));
    assertThatThrownBy(() -> NodeConfig.read(file, Map.of()))
        .hasMessageContaining(file.toString())
        .hasMessageNotContaining("sesame")
        .hasNoCause();
  }

  @Test
  void effectiveSettingsListTheirSourcesAndMaskSecrets() throws IOException {
    String name = file("n1");
    String config = file("quoin.store.settings { secret-key = x, url = \"s3://me:x@b/c\" }");
    Map<String, String> environment = Map.of("QUOIN_NODE_NAME_FILE", name, PASSWORD, "sesame");
    assertThat(EffectiveSetting.list(Path.of(config), environment))
        .contains(new EffectiveSetting("quoin.store.engine", "mmap", "default"))
        .filteredOn(setting -> !setting.isDefault())
        .containsExactly(
            new EffectiveSetting(
                "quoin.node.name", "********", "file named by QUOIN_NODE_NAME_FILE (" + name + ")"),
            new EffectiveSetting(
                "quoin.security.administrator.password", "********", "variable " + PASSWORD),
            new EffectiveSetting("quoin.store.settings.secret-key", "********", config + ":1"),
            new EffectiveSetting("quoin.store.settings.url", "s3://********@b/c", config + ":1"));
  }

  private static void invalid(Map<String, String> environment, String message) {
    assertThatThrownBy(() -> read(environment))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("sesame");
  }

  private static NodeConfig read(Map<String, String> environment) {
    return NodeConfig.parse("", "empty", environment);
  }

  private String file(String text) throws IOException {
    return file(text, "UTF-8");
  }

  private String file(String text, String encoding) throws IOException {
    Path file = Files.createTempFile(directory, "value", "");
    return Files.writeString(file, text, Charset.forName(encoding)).toString();
  }
}
