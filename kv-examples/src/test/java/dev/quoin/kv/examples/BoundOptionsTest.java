package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Inject;
import com.google.inject.Module;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientModule;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransportModule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Options that an application binds in Guice are used or reported. */
final class BoundOptionsTest {
  private static final EmbeddedOptions QUICK =
      EmbeddedOptions.defaults().timeout(Duration.ofSeconds(3));

  @TempDir Path directory;

  private final Logger log = Logger.getLogger("dev.quoin.kv.internal.wiring.IgnoredBindings");
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void listen() {
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
  }

  @AfterEach
  void stopListening() {
    log.setFilter(null);
  }

  private static <T> Module bind(Class<T> type, T instance) {
    return binder -> binder.bind(type).toInstance(instance);
  }

  private Module engine() {
    return new MmapStorageModule(MmapOptions.at(directory));
  }

  private static Duration timeoutWith(Module... modules) {
    try (Kv kv = Guice.createInjector(modules).getInstance(Kv.class)) {
      return kv.keyspace("a").timeout();
    }
  }

  @Test
  void embeddedStoreUsesBoundOptionsUnlessItsModuleHasOthers() {
    Module bound = bind(EmbeddedOptions.class, QUICK);
    assertThat(timeoutWith(engine(), new EmbeddedKvModule(), bound)).hasSeconds(3);
    assertThat(timeoutWith(engine(), new EmbeddedKvModule(QUICK), bound)).hasSeconds(3);
    assertThat(warnings).isEmpty();

    assertThat(timeoutWith(engine(), new EmbeddedKvModule(EmbeddedOptions.defaults()), bound))
        .hasSeconds(10);
    assertThat(warnings).singleElement().asString().contains("EmbeddedOptions");
  }

  static final class Application {
    @Inject MmapOptions options;
  }

  @Test
  void engineOptionsAreReportedUnlessTheApplicationInjectsThem() {
    Module bound = bind(MmapOptions.class, MmapOptions.at(directory.resolve("other")));
    timeoutWith(engine(), new EmbeddedKvModule(), bound, binder -> binder.bind(Application.class));
    assertThat(warnings).isEmpty();

    timeoutWith(engine(), new EmbeddedKvModule(), bound);
    assertThat(warnings).singleElement().asString().contains("MmapOptions", "MmapStorageModule");
  }

  @Test
  void clientReportsWhatBelongsInItsBuilder() {
    timeoutWith(
        new NettyTransportModule(),
        new KvClientModule(KvClient.builder().endpoints("127.0.0.1:" + FreePorts.next(1))),
        bind(RetryOptions.class, RetryOptions.defaults()),
        bind(Tracer.class, Tracer.NONE),
        bind(EmbeddedOptions.class, QUICK));

    assertThat(String.join(" ", warnings)).contains("RetryOptions", "Tracer", "EmbeddedOptions");
  }

  @Test
  void nodeDoesNotRunOpenWhenItsSecurityIsOnlyBound() {
    NodeSettings secure =
        NodeSettings.parse(
            "quoin.security { enabled = true, administrator.password = sesame }", "test", Map.of());
    var node = Node.builder().modules(engine(), bind(NodeSettings.class, secure));

    assertThat(node.problems()).singleElement().asString().contains("NodeBuilder.settings");
    assertThat(node.settings(secure).problems()).isEmpty();
    // A member always has settings of its own.
    assertThat(
            node.settings(NodeSettings.parse("quoin.node.name = a", "test", Map.of())).problems())
        .singleElement()
        .asString()
        .contains("would be open");
    assertThat(
            node.settings(NodeSettings.parse("quoin.security.enabled = false", "test", Map.of()))
                .problems())
        .isEmpty();
  }
}
