package dev.quoin.kv.boot;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

final class ServeConfigurationTest {
  @TempDir Path directory;
  private final String address = "localhost:" + FreePorts.next(1);

  private ApplicationContextRunner embedded() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QuoinAutoConfiguration.class))
        .withPropertyValues(
            "quoin.data=" + directory, "quoin.serve.settings.listeners.main.endpoint=" + address);
  }

  private ApplicationContextRunner served() {
    return embedded().withPropertyValues("quoin.serve.enabled=true");
  }

  @Test
  void storeIsNotServedByDefault() {
    embedded()
        .run(context ->
            assertThatThrownBy(() -> EmbeddedKv.open(directory)).hasMessageContaining("can serve"));
  }

  @Test
  void storeIsServedUntilItsLastContextCloses() {
    served()
        .run(first -> {
          served()
              .run(
                  second -> second.getBean(Kv.class).keyspace("a").put(utf8("key"), utf8("value")));
          try (Kv client =
              KvClient.builder().transport(NettyTransport.client()).endpoints(address).build()) {
            assertThat(client.keyspace("a").get(utf8("key"))).isPresent();
          }
          assertFails(
              served().withPropertyValues("quoin.serve.settings.node.name=other"),
              "with other quoin.serve.settings");
        });
    EmbeddedKv.open(directory).close();
  }

  @Test
  void failedStartSaysWhyAndReleasesTheStore() {
    assertFails(
        served().withClassLoader(new FilteredClassLoader("dev.quoin.kv.server")),
        "kv-server is not on the class path");
    assertFails(
        served().withPropertyValues("quoin.serve.settings.securty.enabled=true"), "securty");
    assertFails(
        served().withPropertyValues("quoin.serve.settings.listeners.main.endpoint=0.0.0.0:0"),
        "set quoin.security.enabled");
    assertFails(
        served()
            .withPropertyValues("quoin.serve.settings.security.administrator.password=${UNSET}"),
        "cannot be resolved");
    EmbeddedKv.open(directory).close();
  }

  private static void assertFails(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }
}
