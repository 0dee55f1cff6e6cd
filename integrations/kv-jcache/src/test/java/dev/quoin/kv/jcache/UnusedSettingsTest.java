package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnusedSettingsTest {
  @TempDir Path directory;

  private final Logger log = Logger.getLogger(QuoinCache.class.getName());
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void listen() {
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
  }

  @AfterEach
  void stopListening() {
    log.setFilter(null);
  }

  private static Properties properties(Map<String, ?> values) {
    Properties properties = new Properties();
    values.forEach((name, value) -> properties.put("quoin." + name, value));
    return properties;
  }

  @ParameterizedTest
  @CsvSource({
    "data, password",
    "data, tls.ca",
    "data, near-max-entries",
    "endpoints, engine-settings.a",
    "kv, durability",
    "kv, endpoints"
  })
  void settingOfAnotherModeIsNamedWithoutItsValue(String mode, String name) {
    Settings.of(
            QuoinCachingProvider.DEFAULT_URI,
            getClass().getClassLoader(),
            properties(Map.of(mode, "x", name, "sesame")))
        .warnOfUnused();

    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("Ignoring quoin." + name + ", because")
        .doesNotContain("sesame");
  }

  @Test
  void valueThatIsNotAStringIsReported() {
    try (var provider = new QuoinCachingProvider()) {
      provider.getCacheManager(null, null, properties(Map.of("data", directory)));
    }
    assertThat(warnings).singleElement().asString().contains("quoin.data", "setProperty");
  }

  @Test
  void otherSettingsForAnOpenManagerAreReported() {
    Map<String, String> first = Map.of("data", directory.toString(), "timeout", "5s");
    try (var provider = new QuoinCachingProvider()) {
      provider.getCacheManager(null, null, properties(first));
      provider.getCacheManager(null, null, properties(first));
      provider.getCacheManager();
      assertThat(warnings).isEmpty();

      provider.getCacheManager(null, null, properties(Map.of("durability", "sync")));
    }
    assertThat(warnings).singleElement().asString().contains("quoin.durability", "already open");
  }
}
