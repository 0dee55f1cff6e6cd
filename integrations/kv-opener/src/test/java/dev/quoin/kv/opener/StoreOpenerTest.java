package dev.quoin.kv.opener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.transport.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreOpenerTest {
  @TempDir Path directory;

  private static StoreOpener of(Map<String, String> values) {
    return new StoreOpener(name -> values.get(name.substring("quoin.".length())));
  }

  @Test
  void credentialsRereadTheTokenFileAndKeepTheLastTokenIfTheFileIsBlankOrMissing()
      throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFFone \r\nignored");
    var credentials = of(Map.of("token-file", file.toString())).credentials();
    assertThat(credentials.get()).isEqualTo(Credentials.ofToken("one"));
    Files.writeString(file, "two", StandardCharsets.UTF_16);
    assertThat(credentials.get()).isEqualTo(Credentials.ofToken("two"));
    for (String blank : List.of("", " \r\n")) {
      Files.writeString(file, blank);
      assertThat(credentials.get()).isEqualTo(Credentials.ofToken("two"));
    }
    Files.delete(file);
    assertThat(credentials.get()).isEqualTo(Credentials.ofToken("two"));
  }

  private static List<LogRecord> warnings(Class<?> source, Runnable action) {
    List<LogRecord> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(source.getName());
    log.setFilter(entry -> !warnings.add(entry));
    try {
      action.run();
    } finally {
      log.setFilter(null);
    }
    return warnings;
  }

  @Test
  void passwordFileReaderPreservesSpacesAndWarnsOnceEachTimeTheFileIsDeleted() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "first");
    var credentials = new CredentialsFile("ann", file);
    Runnable read = () -> assertThat(credentials.get().password()).isEqualTo(" secret ");
    for (int i = 0; i < 2; i++) {
      Files.writeString(file, " secret ");
      read.run();
      Files.delete(file);
      assertThat(warnings(CredentialsFile.class, read)).hasSize(1);
      assertThat(warnings(CredentialsFile.class, read)).isEmpty();
    }
  }

  @Test
  void clientWarnsAboutSettingsThatOnlyApplyToAnEmbeddedStore() {
    StoreOpener opener = of(Map.of("durability", "buffered", "engine", "mmap"));
    assertThat(
            warnings(
                StoreOpener.class,
                () -> opener.client("localhost:1", StoreOpener::netty).build().close()))
        .extracting(entry -> entry.getParameters()[0])
        .containsExactly("quoin.durability");
  }

  @Test
  void storeSettingsFallBackToDefaultsAndParseTimeoutsWithOrWithoutAUnit() {
    StoreOpener none = of(Map.of());
    assertThat(none.credentials().get()).isEqualTo(Credentials.NONE);
    assertThat(none.tls()).isNull();
    assertThat(none.timeout()).hasSeconds(10);
    assertThat(none.durability()).isEqualTo(Durability.SYNC);
    assertThat(of(Map.of("timeout", "250ms")).timeout()).hasMillis(250);
    assertThat(of(Map.of("timeout", "3")).timeout()).hasSeconds(3);
    assertThat(of(Map.of("durability", "none")).durability()).isEqualTo(Durability.NONE);
  }

  @Test
  void invalidOrConflictingSettingsFailWithAnExplanation() {
    String file = directory.resolve("missing").toString();
    assertThatThrownBy(of(Map.of("token-file", file))::credentials).hasMessageContaining(file);
    for (String other : List.of("token", "username", "password", "password-file")) {
      assertThatThrownBy(of(Map.of("token-file", file, other, "x"))::credentials)
          .hasMessageContaining("set only");
    }
    assertThatThrownBy(of(Map.of("password-file", file))::credentials)
        .hasMessageContaining("user name is missing; set quoin.username");
    assertThatThrownBy(of(Map.of("timeout", "0"))::timeout).hasMessageContaining("quoin.timeout");
    assertThatThrownBy(of(Map.of("durability", "x"))::durability).hasMessageContaining("sync");
    assertThatThrownBy(() -> of(Map.of("engine", "x")).embed(directory, Map.of(), null))
        .hasMessageContaining("class path");
  }

  @Test
  void invalidStoreSettingFailsBeforeAnEngineOrTransportIsCreated() {
    StoreOpener opener = of(Map.of("timeout", "soon"));
    assertThatThrownBy(() -> opener.embed(directory, Map.of(), null)).hasMessageContaining("soon");
    assertThat(directory).isEmptyDirectory();
    assertThatThrownBy(() -> opener.client("localhost:1", tls -> fail("a transport was created")))
        .hasMessageContaining("soon");
  }
}
