package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.records.PermanentFailureException;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.tck.Awaits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

final class ApplicationQueueMetricsTest {
  @TempDir Path directory;

  private final MeterRegistry registry = new SimpleMeterRegistry();

  /** Neither is the queue with workers a bean, nor has the queue that is one any workers. */
  @Configuration(proxyBeanMethods = false)
  static class Queues {
    @Bean
    Workers mailWorkers(Kv kv) {
      WorkQueue<String> mails = RecordStore.of(kv, "shop").queue("mails", Codec.utf8());
      mails.add("ann");
      return mails.start(
          1,
          job -> {
            throw new PermanentFailureException("no such user");
          });
    }

    @Bean
    WorkQueue<String> invoices(Kv kv) {
      WorkQueue<String> invoices = RecordStore.of(kv, "shop").queue("invoices", Codec.utf8());
      invoices.add("17");
      return invoices;
    }
  }

  private ApplicationContextRunner runner() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QuoinAutoConfiguration.class))
        .withPropertyValues("quoin.data=" + directory);
  }

  @Test
  void queuesHaveMetricsWithoutAnyCode() {
    runner()
        .withUserConfiguration(Queues.class)
        .run(context -> {
          context.getBeanProvider(MeterBinder.class).forEach(each -> each.bindTo(registry));
          assertThat(
                  registry
                      .get("quoin.queue.attempts")
                      .tags("queue", "mails", "result", "dead")
                      .timer())
              .isNotNull();
          Awaits.until(() ->
              registry.get("quoin.queue.due.jobs").tag("queue", "invoices").gauge().value() == 1);
        });
    assertThat(registry.find("quoin.queue.due.jobs").gauges()).isEmpty();
  }

  @Test
  void applicationStartsWithoutMicrometerOrRecords() {
    for (String missing : List.of("io.micrometer", "dev.quoin.kv.records")) {
      runner()
          .withClassLoader(new FilteredClassLoader(missing))
          .run(context ->
              assertThat(context).hasSingleBean(Kv.class).doesNotHaveBean("quoinQueueMetrics"));
    }
  }
}
