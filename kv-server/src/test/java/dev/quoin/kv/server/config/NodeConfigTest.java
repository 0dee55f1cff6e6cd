package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigTest {
  @TempDir Path directory;

  private static NodeConfig parse(String text) {
    return NodeConfig.parse(text, "node.conf", Map.of());
  }

  private static KvException invalid(String text) {
    KvException invalid = catchThrowableOfType(KvException.class, () -> parse(text));
    assertThat(invalid).as("%s is rejected", text).isNotNull();
    assertThat(invalid.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    return invalid;
  }

  @Test
  void configurationsWithTheSameValuesAreEqual() {
    assertThat(parse("quoin.store.engine = mmap"))
        .isEqualTo(parse(""))
        .hasSameHashCodeAs(parse(""))
        .isNotEqualTo(parse("quoin.store.engine = rocks"));
  }

  @Test
  void emptyConfigurationYieldsTheDefaults() {
    NodeConfig config = parse("");
    assertThat(config.name()).isEqualTo("node-1");
    assertThat(config.clusterId()).isEmpty();
    assertThat(config.cluster()).isNull();
    assertThat(config.store())
        .isEqualTo(
            new StoreConfig(
                "mmap", Path.of("data"), Durability.SYNC, false, 480, 1 << 20, 1000, Map.of()));
    assertThat(config.sessions()).isEqualTo(SessionOptions.defaults());
    assertThat(config.listeners())
        .containsExactly(
            new ListenerConfig(
                "main",
                "netty",
                ListenOptions.at(new Endpoint("localhost", 7400)),
                Map.of(),
                null));
    assertThat(config.dispatch().model()).isEqualTo("adaptive");
    assertThat(config.dispatch().threads()).isGreaterThanOrEqualTo(4);
    assertThat(config.dispatch().byteLimit())
        .isEqualTo(Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8));
    assertThat(config.shutdownTimeout()).isEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void environmentOverridesTheFileAndTheFileOverridesDefaults() throws IOException {
    Path file = directory.resolve("node.conf");
    Files.writeString(
        file,
        """
        port = 9000
        port = ${?MY_PORT}
        quoin {
          node.name = file
          store { data = "here", durability = sync, settings { segmentBytes = 4096, x = on } }
          listeners.main.endpoint = "127.0.0.1:"${port}
          dispatch { queue = 7, queue-delay = 3 ms }
        }
        """);
    NodeConfig config =
        NodeConfig.read(
            file,
            Map.of(
                "QUOIN_DISPATCH_QUEUE_DELAY", "5ms",
                "QUOIN_LIMITS_REQUESTS", "12",
                "QUOIN_NODE_CLUSTER_ID", "c",
                "MY_PORT", "9001",
                "PATH.with!strange=name", "x"));
    assertThat(config.name()).isEqualTo("file");
    assertThat(config.clusterId()).isEqualTo("c");
    assertThat(config.store().data()).isEqualTo(Path.of("here"));
    assertThat(config.store().settings()).containsEntry("segmentBytes", "4096");
    assertThat(config.dispatch().queue()).isEqualTo(7);
    assertThat(config.dispatch().queueDelay()).isEqualTo(Duration.ofMillis(5));
    assertThat(config.dispatch().requestLimit()).isEqualTo(12);
    assertThat(config.dispatch().threads()).as("auto, with sync").isEqualTo(64);
    assertThat(config.listeners().get(0).options().endpoint())
        .isEqualTo(new Endpoint("127.0.0.1", 9001));
    assertThat(config.listeners().get(0).options().clusterId()).isEqualTo("c");
  }

  @Test
  void configuredNetworkListenersReplaceTheDefaultListener() {
    NodeConfig config =
        NodeConfig.parse(
            """
            quoin.listeners {
              a { transport = grpc, endpoint = "localhost:1" }
              b { endpoint = "[::1]:2", max-frame = 1 MiB, settings { loops = 2 } }
            }
            """,
            "node.conf",
            Map.of("QUOIN_LISTENERS_B_ENDPOINT", "[::1]:3"));
    assertThat(config.listeners()).extracting(ListenerConfig::name).containsExactly("a", "b");
    assertThat(config.listeners())
        .extracting(ListenerConfig::transport)
        .containsExactly("grpc", "netty");
    ListenerConfig b = config.listeners().get(1);
    assertThat(b.options().endpoint()).isEqualTo(new Endpoint("::1", 3));
    assertThat(b.options().maxFrameBytes()).isEqualTo(1 << 20);
    assertThat(b.options().maxConnections()).isEqualTo(16_384);
    assertThat(b.settings()).containsExactly(Map.entry("loops", "2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quoin.dispatch.modle = pool  | node.conf: 1: unknown setting quoin.dispatch.modle (did you mean quoin.dispatch.model?)
          quoin.dispach.model = pool   | node.conf: 1: unknown setting quoin.dispach (did you mean quoin.dispatch?)
          quoin.store.colour = red     | node.conf: 1: unknown setting quoin.store.colour (expected: one of data, durability, engine, key-limit, keyspaces, settings, value-limit)
          quoin.listeners.a.prot = 1   | node.conf: 1: unknown setting quoin.listeners.a.prot (expected: one of endpoint, handshake-timeout, max-connections, max-frame, settings, tls, transport, write-stall-timeout)
          quoin.dispatch.queue = many  | node.conf: 1: quoin.dispatch.queue: many (expected: a number from 1 to 1048576)
          quoin.dispatch.queue = 0     | node.conf: 1: quoin.dispatch.queue: 0 (expected: a number from 1 to 1048576)
          quoin.dispatch.threads = few | node.conf: 1: quoin.dispatch.threads: few (expected: auto or a number from 1 to 4096)
          quoin.dispatch.threads = 0   | node.conf: 1: quoin.dispatch.threads: 0 (expected: auto or a number from 1 to 4096)
          quoin.dispatch.model = magic | node.conf: 1: quoin.dispatch.model: magic (expected: one of auto, event-loop, pool, work-stealing, thread-per-request, adaptive)
          quoin.dispatch = 7           | node.conf: 1: quoin.dispatch: 7 (expected: a block)
          quoin.store.durability = on  | node.conf: 1: quoin.store.durability: on (expected: one of auto, none, buffered, sync)
          quoin.store.value-limit = 1G | node.conf: 1: quoin.store.value-limit: 1G (expected: a size from 1 bytes to 16 MiB)
          quoin.store.engine = ""      | node.conf: 1: quoin.store.engine:  (expected: a non-empty string)
          quoin.shutdown.patience = -1 | node.conf: 1: quoin.shutdown.patience: -1 (expected: a positive duration, such as 10s)
          quoin.sessions.idle = soon   | node.conf: 1: quoin.sessions.idle: soon (expected: a positive duration, such as 10s)
          quoin.limits.bytes = 1 MiB   | node.conf: 1: quoin.limits.bytes: 1 MiB (expected: a size from 20 MiB to 1099511627775 bytes)
          quoin.listeners = 5          | quoin.listeners must be a block that contains one block per listener
          quoin.listeners.main.endpoint = here | node.conf: 1: quoin.listeners.main.endpoint: here (expected: host:port, such as localhost:7400)
          quoin.store.settings.a.b = 1 | node.conf: 1: quoin.store.settings.a: {b=1} (expected: a string)
          qoin.node.name = x           | node.conf: 1: unknown top-level key qoin; settings belong in the block quoin { … }
          """)
  void invalidSettingsAreRejectedWithTheirLocation(String text, String message) {
    assertThat(invalid(text)).hasMessage(message);
  }

  @Test
  void configurationErrorNamesTheFileAndLineOrTheVariable() throws IOException {
    Path file = directory.resolve("node.conf");
    Files.writeString(file, "quoin {\n  node.name = a\n  dispatch.queue = many\n}\n");
    KvException fromFile =
        catchThrowableOfType(KvException.class, () -> NodeConfig.read(file, Map.of()));
    assertThat(fromFile).hasMessageContaining("node.conf:3: quoin.dispatch.queue: many");
    KvException fromEnvironment =
        catchThrowableOfType(
            KvException.class,
            () -> NodeConfig.parse("", "x", Map.of("QUOIN_DISPATCH_QUEUE", "lots")));
    assertThat(fromEnvironment)
        .hasMessage(
            "variable QUOIN_DISPATCH_QUEUE: quoin.dispatch.queue: lots (expected: a number from 1"
                + " to 1048576)");
  }

  @Test
  void missingOrMalformedConfigurationFileIsReported() throws IOException {
    Path missing = directory.resolve("missing.conf");
    KvException unreadable =
        catchThrowableOfType(KvException.class, () -> NodeConfig.read(missing, Map.of()));
    assertThat(unreadable).hasMessageContaining("missing.conf cannot be read");
    assertThat(invalid("quoin {")).hasMessageContaining("malformed");
    assertThat(invalid("quoin.node.name = ${NOWHERE}")).hasMessageContaining("NOWHERE");
    Path broken = directory.resolve("broken.conf");
    Files.writeString(broken, "quoin {\n\n = 3 }");
    KvException malformed =
        catchThrowableOfType(KvException.class, () -> NodeConfig.read(broken, Map.of()));
    assertThat(malformed).hasMessageContaining("broken.conf: 3");
  }

  @Test
  void configurationFileAllowsBomAndCrlfButRequiresUtf8() throws IOException {
    String text = "quoin {\n  node.name = a\n  store.data = \"/data/é\"\n}\n";
    Path file = directory.resolve("node.conf");
    for (String saved : List.of("\uFEFF" + text, text.replace("\n", "\r\n"))) {
      Files.writeString(file, saved);
      assertThat(NodeConfig.read(file, Map.of()).store().data()).isEqualTo(Path.of("/data/é"));
    }
    Files.write(file, ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE));
    assertThat(catchThrowableOfType(KvException.class, () -> NodeConfig.read(file, Map.of())))
        .hasMessageContaining("node.conf uses UTF-16; save it as UTF-8 with LF line endings");
    Files.writeString(file, ("# a node\n" + text).replace('\n', '\r'));
    assertThat(catchThrowableOfType(KvException.class, () -> NodeConfig.read(file, Map.of())))
        .hasMessageContaining("node.conf uses CR line endings");
    Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    assertThat(catchThrowableOfType(KvException.class, () -> NodeConfig.read(file, Map.of())))
        .hasMessageContaining("node.conf:3: quoin.store.data")
        .hasMessageContaining("expected: text in UTF-8");
  }

  @Test
  void foreignTopLevelConfigKeysAreIgnoredExceptMisspellingsOfQuoin() {
    String text = "quoin.node.name = a\nother.directory = ${user.home}/other\ncoin = 1";
    assertThat(parse(text).name()).isEqualTo("a");
    assertThat(invalid(text + "\nqoin.node.name = b"))
        .hasMessage(
            "node.conf: 4: unknown top-level key qoin; settings belong in the block quoin { … }");
  }

  @Test
  void peerEndpointWithoutFoundersIsRejected() {
    assertThat(invalid("quoin.cluster.peer.endpoint = \"a:1\""))
        .hasMessageContaining("quoin.cluster.peer.endpoint: a:1 (expected: no value unless");
  }

  @Test
  void errorsInSettingsBlocksNameTheLine() {
    NodeConfig config =
        NodeConfig.parse(
            "quoin.store.settings.size = big\nquoin.listeners.main.settings.typo = 1",
            "node.conf",
            Map.of());
    SettingsReader engine = new SettingsReader("engine", config.store().settings());
    SettingsReader transport =
        new SettingsReader("transport", config.listeners().get(0).settings());

    assertThatThrownBy(() -> engine.size("size", bytes -> {}))
        .hasMessageMatching("node.conf: ?1: size: big .*");
    assertThatThrownBy(transport::end)
        .hasMessageMatching("node.conf: ?2: setting of transport: typo .*");
  }
}
