package dev.quoin.kv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.data.redis.health.DataRedisHealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Spring Boot's Redis health indicator while nodes are dead. */
@Tag("integration")
@ParameterizedClass
@EnumSource(Driver.class)
final class SpringHealthTest {
  @Parameter Driver driver;
  @TempDir Path directory;

  @Test
  void clusterIsUpWithOneNodeDead() throws Exception {
    try (Servers servers = Servers.cluster(directory);
        var cluster = driver.connect(servers, true);
        var single = driver.connect(servers, false)) {
      await(cluster, Status.UP);
      servers.kill().accept(2);

      await(cluster, Status.UP);
      await(single, Status.UP);
    }
  }

  @Test
  void clusterIsDownWithTwoNodesDead() throws Exception {
    try (Servers servers = Servers.cluster(directory);
        var cluster = driver.connect(servers, true);
        var single = driver.connect(servers, false)) {
      await(cluster, Status.UP);
      servers.kill().accept(1);
      servers.kill().accept(2);

      await(cluster, Status.DOWN);
      // Without cluster mode, the indicator checks only that its own node answers.
      await(single, Status.UP);
    }
  }

  @Test
  void standaloneNodeIsUpUntilItStops() throws Exception {
    try (Servers servers = Servers.standalone(directory);
        var before = driver.connect(servers, false);
        var after = driver.connect(servers, false)) {
      await(before, Status.UP);
      servers.kill().accept(0);

      assertThat(new DataRedisHealthIndicator(after.factory()).health().getStatus())
          .isEqualTo(Status.DOWN);
    }
  }

  /** Each check asks a random node, so many in a row must get the status from a live one. */
  private static void await(Driver.Connections connections, Status status) throws Exception {
    DataRedisHealthIndicator indicator = new DataRedisHealthIndicator(connections.factory());
    Awaits.until(
        "the status " + status,
        () ->
            IntStream.range(0, 30)
                .mapToObj(i -> indicator.health())
                .allMatch(health ->
                    health.getStatus().equals(status)
                        && !health.getDetails().containsKey("error")));
  }
}
