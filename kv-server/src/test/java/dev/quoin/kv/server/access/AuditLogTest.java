package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
  @Test
  void auditLogCountsLinesLostToWriteFailures(@TempDir Path directory) throws IOException {
    Path logs = directory.resolve("logs");
    Path file = logs.resolve("audit.log");
    try (AuditLog log =
        AuditLog.open(new SecurityConfig.Audit(file, false, 1 << 20, 1), Platform.system())) {
      Path away = Files.move(logs, directory.resolve("away"));
      log.unauthenticated("GET", "a", "client");
      log.unauthenticated("GET", "b", "client");
      assertThat(log.lost()).isEqualTo(2);
      Files.move(away, logs);
      log.unauthenticated("GET", "c", "client");
    }
    assertThat(Files.readAllLines(file))
        .satisfiesExactly(
            line -> assertThat(line).contains("\"what\":\"lost\"", "\"count\":2"),
            line -> assertThat(line).contains("\"keyspace\":\"c\""));
  }
}
