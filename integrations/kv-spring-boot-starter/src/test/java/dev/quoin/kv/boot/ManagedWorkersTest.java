package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;

final class ManagedWorkersTest {
  private final List<String> events = new CopyOnWriteArrayList<>();

  /** A lifecycle bean in the phase of a message listener, which starts late and stops early. */
  private final class Connection implements SmartLifecycle {
    private volatile boolean isOpen;

    @Override
    public void start() {
      isOpen = events.add("connected");
    }

    @Override
    public void stop() {
      isOpen = !events.add("disconnected");
    }

    @Override
    public boolean isRunning() {
      return isOpen;
    }

    @Override
    public int getPhase() {
      return Integer.MAX_VALUE - 100;
    }
  }

  static final class Empty {}

  private ConfigurableApplicationContext run(Supplier<AutoCloseable> starter) {
    SpringApplication application = new SpringApplication(Empty.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setBannerMode(Banner.Mode.OFF);
    application.setRegisterShutdownHook(false);
    application.addInitializers((GenericApplicationContext context) -> {
      context.registerBean(ManagedWorkers.class, () -> ManagedWorkers.of(starter));
      context.registerBean(Connection.class, Connection::new);
      context.registerBean(ApplicationRunner.class, () -> arguments -> events.add("runner"));
    });
    return application.run("--spring.main.lazy-initialization=true");
  }

  @Test
  void workersStartLastAndStopFirstAlsoAfterARestart() {
    try (ConfigurableApplicationContext context =
        run(() -> {
          events.add("started");
          return () -> events.add("closed");
        })) {
      context.stop();
      context.start();
    }
    assertThat(String.join(" ", events))
        .isEqualTo(
            "connected runner started closed disconnected connected started closed disconnected");
  }

  @Test
  void failureToStartStopsTheApplication() {
    assertThatThrownBy(() ->
            run(() -> {
              throw new IllegalStateException("duplicates");
            }))
        .hasStackTraceContaining("duplicates");
    assertThat(events).endsWith("disconnected");
  }

  @Test
  void workersOfSeveralBeansCloseAtTheSameTime() {
    CountDownLatch closing = new CountDownLatch(2);
    AutoCloseable workers =
        () -> {
          closing.countDown();
          closing.await();
          events.add("closed");
        };
    new ApplicationContextRunner()
        .withBean("first", ManagedWorkers.class, () -> ManagedWorkers.of(() -> workers))
        .withBean("second", ManagedWorkers.class, () -> ManagedWorkers.of(() -> workers))
        .run(context -> assertThat(events).isEmpty());
    assertThat(events).containsExactly("closed", "closed");
  }

  @Test
  void managedAndPlainWorkersRunJobsInAContextWithoutSpringApplication(@TempDir Path directory) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QuoinAutoConfiguration.class))
        .withPropertyValues("quoin.data=" + directory)
        .withInitializer(context -> {
          GenericApplicationContext beans = (GenericApplicationContext) context;
          beans.registerBean(Workers.class, () -> start(context.getBean(Kv.class), "plain"));
          beans.registerBean(
              ManagedWorkers.class,
              () -> ManagedWorkers.of(() -> start(context.getBean(Kv.class), "managed")));
        })
        .run(context -> Awaits.until(() -> events.size() == 2));
    assertThat(events).containsExactlyInAnyOrder("plain", "managed");
  }

  private Workers start(Kv kv, String name) {
    WorkQueue<String> queue = RecordStore.of(kv, "shop").queue(name, Codec.utf8());
    queue.add(name);
    return queue.start(1, job -> events.add(job.payload()));
  }
}
