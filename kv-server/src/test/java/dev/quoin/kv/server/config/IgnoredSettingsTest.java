package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.server.Node;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IgnoredSettingsTest {
  private static NodeSettings parse(String text) {
    return NodeSettings.parse("quoin { node.name = a }\n" + text, "node.conf", Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "security.enabled = true",
        "security { enabled = on }, quoin.security.enabled = false",
        "security.enabled = ${UNSET}",
        "\"quoin.security.enabled\" = true",
        "listeners.main.tls { certificate = c, key = k }",
        "listeners.other.tls { certificate = c, key = k }",
        "listeners.b.tls.client-ca = ca, quoin.listeners.b.tls { certificate = c, key = k }",
        "cluster.peer.tls.ca = ca, quoin.cluster.founders.a = \"localhost:1\""
      })
  void misplacedSettingThatLeavesSecurityOffIsRefused(String text) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(KvException.class)
        .hasMessageContainingAll("without the authentication or TLS", "node.conf: 2");
    assertThatThrownBy(() -> NodeConfig.parse("quoin.node.name = a\n" + text, "test", Map.of()))
        .hasMessageContaining("without the authentication or TLS");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "store.durability = sync",
        "store.settings.any = 1",
        "listeners.web.endpoint = \"localhost:1\"",
        "cluster.founders.a = \"localhost:1\"",
        "security.enabled = false",
        "security.enabled = true, quoin.security.enabled = true",
        "security.administrator.password = sesame"
      })
  void otherMisplacedSettingFailsOnlyTheCheck(String text) {
    NodeSettings settings = parse(text);

    assertThat(settings.misplaced())
        .singleElement()
        .asString()
        .contains(text.substring(0, text.indexOf(' ')))
        .doesNotContain("sesame");
    assertThat(Node.builder().settings(settings).problems())
        .extracting(KvException::getMessage)
        .containsAll(settings.misplaced());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "store.data = d, quoin.store.data = ${store.data}/a",
        "security { enabled = true }, quoin.security = ${?security}",
        "security { enabled = true, realm = shop }, quoin.security.enabled = false",
        "security.realm = shop, store = 5, other.security.enabled = true",
        "store = ${foreign}, store { size = 1 }",
        "quoin.cluster.shards = \"3\", quoin.security.enabled = off"
      })
  void substitutionsForeignKeysAndDefaultsAreNotReported(String text) {
    assertThat(parse(text).misplaced()).isEmpty();
    assertThat(parse(text).unused()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node.zone = z | '' | cluster.founders.a = \"h:1\"",
        "cluster.shards = 9 | '' | cluster.founders.a = \"h:1\"",
        "dispatch.threads = 9 | cluster.founders.a = \"h:1\" | dispatch.model = pool",
        "security.audit.file = f | '' | security.enabled = true",
        "security.audit.reads = true | security.enabled = true | security.audit.file = f",
        "security.tokens.issuer = i | security.enabled = true | security.tokens.keys = k",
        "backup.keep.last = 1 | '' | backup.to = b"
      })
  void unusedSettingIsNamedUntilAnotherGivesItAnEffect(String setting, String mode, String cure) {
    String text = "quoin { %s }, quoin { %s }".formatted(setting, mode);

    assertThat(parse(text).unused())
        .singleElement()
        .asString()
        .startsWith("ignoring quoin." + setting.substring(0, setting.indexOf(' ')));
    assertThat(parse(text + ", quoin." + cure).unused()).isEmpty();
  }
}
