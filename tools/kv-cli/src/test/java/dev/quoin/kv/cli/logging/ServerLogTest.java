package dev.quoin.kv.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.server.RunningNode;
import dev.quoin.kv.server.config.LoggingConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

final class ServerLogTest {
  private static final String PREFIX =
      "\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}Z (ERROR|WARN |INFO |DEBUG) [\\w.]+: ";
  private static final String NAME =
      "ann\n2030-01-01T00:00:00.000Z INFO  node: forged\r\u001b[2K\u007f\u0085\u2028 \"é\" {0} %s $1";

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(written, true, StandardCharsets.UTF_8);

  private static LoggingConfig config(String settings) {
    return NodeSettings.parse("quoin.logging { " + settings + " }", "test", Map.of()).logging();
  }

  private List<String> lines() {
    return Pattern.compile("\\R").splitAsStream(written.toString(StandardCharsets.UTF_8)).toList();
  }

  private static List<String> format(boolean isJson) {
    LogRecord record = new LogRecord(Level.WARNING, "rejected user " + NAME);
    record.setLoggerName("dev.quoin.kv.server.access.Logins");
    record.setThrown(new IllegalStateException(NAME, new IOException("the cause")));
    return Pattern.compile("\\R").splitAsStream(new LineFormat(isJson).format(record)).toList();
  }

  @Test
  void textOfAUserCannotBeginALine() {
    List<String> lines = format(false);

    assertThat(lines.get(0))
        .matches(PREFIX + "rejected user ann\\\\x0a2030\\P{Cc}*")
        .contains("WARN  security");
    assertThat(lines.subList(1, lines.size()))
        .anyMatch(line -> line.endsWith("the cause"))
        .allMatch(line -> line.matches(PREFIX + "\\| \\P{Cc}*"));
  }

  @Test
  void quietLogStillShowsThatTheNodeHasStopped() {
    try (ServerLog log = ServerLog.open(LoggingConfig.DEFAULTS, System.Logger.Level.WARNING, out)) {
      System.getLogger("dev.quoin.kv.server.NodeLog").log(System.Logger.Level.INFO, "is ready");
      System.getLogger(RunningNode.class.getName()).log(System.Logger.Level.INFO, "stopped");
    }

    assertThat(lines()).singleElement().asString().endsWith("node: stopped");
  }

  @Test
  void jsonLineHoldsALineBreakAndAStackTrace() throws IOException {
    List<String> lines = format(true);

    assertThat(lines).singleElement().asString().matches("\\p{Print}*");
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser =
        new JsonFactory().createParser(ObjectReadContext.empty(), lines.get(0))) {
      parser.nextToken();
      while (parser.nextName() != null) {
        fields.put(parser.currentName(), parser.nextStringValue());
      }
    }
    assertThat(fields)
        .containsEntry("message", "rejected user " + NAME)
        .containsEntry("level", "WARN")
        .containsEntry("component", "security");
    assertThat(fields.get("stackTrace")).contains(NAME, "Caused by", "ServerLogTest");
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.shard.replica.Replica, cluster",
    "cluster.shard.state.KeyspaceStateMachine, storage",
    "consensus.raft.MicroRaftFactory, cluster",
    "core.meta.RevisionSource, storage",
    "backup.Backups, backup",
    "listener.server.ConnectionGuard, network"
  })
  void classesLogUnderTheirComponents(String name, String component) throws ClassNotFoundException {
    Class<?> type = Class.forName("dev.quoin.kv." + name);
    assertThat(LoggerComponents.of(type.getName()).label()).isEqualTo(component);
  }

  @Test
  void levelsApplyByComponentAndToLibraries() {
    try (ServerLog log =
        ServerLog.open(
            config("level = DEBUG, levels.storage = error"), System.Logger.Level.INFO, out)) {
      System.getLogger("dev.quoin.kv.consensus.X").log(System.Logger.Level.DEBUG, "probe {0}", "a");
      System.getLogger("dev.quoin.kv.storage").log(System.Logger.Level.WARNING, "probe b");
      LoggerFactory.getLogger("io.netty.X").debug("probe c");
      LoggerFactory.getLogger("io.netty.X").warn("probe d");
      LoggerFactory.getLogger("io.microraft.X").warn("probe e");
    }

    assertThat(lines())
        .filteredOn(line -> line.contains("probe "))
        .map(line -> line.split(" ", 2)[1])
        .containsExactly("DEBUG cluster: probe a", "WARN  io.netty.X: probe d");
  }

  @Test
  void debugOutputOfLibrariesAndUnknownComponentsAreRefused() {
    assertThatThrownBy(() -> config("levels.libraries = debug"))
        .hasMessageContaining("one of error, warn, info)");
    assertThatThrownBy(() -> config("levels.clustr = debug"))
        .hasMessageContaining("did you mean quoin.logging.levels.cluster");
  }

  @Test
  void repeatsAreCountedOnceAMinuteAndTheLastIsNeverLost() {
    VirtualTime time = new VirtualTime(1);
    LimitingHandler handler = new LimitingHandler(out, new LineFormat(false), time);

    for (int i = 1; i <= 150; i++) {
      handler.publish(new LogRecord(Level.WARNING, "group " + i + " cannot reach n2"));
      time.advance(Duration.ofSeconds(1));
    }
    handler.publish(new LogRecord(Level.WARNING, "group 1 cannot reach n3"));
    time.advance(Duration.ofMinutes(3));
    handler.publish(new LogRecord(Level.WARNING, "group 1 cannot reach n2"));

    assertThat(lines())
        .map(line -> line.replaceFirst(PREFIX, ""))
        .hasSize(10)
        .endsWith(
            "group 1 cannot reach n3",
            "group 150 cannot reach n2 (similar lines omitted: 29)",
            "group 1 cannot reach n2");
  }
}
