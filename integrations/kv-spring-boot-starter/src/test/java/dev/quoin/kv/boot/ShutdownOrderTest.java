package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

final class ShutdownOrderTest {
  /** Lets its job finish only once Spring shuts it down. */
  static final class Jobs extends ThreadPoolTaskExecutor {
    private static final long serialVersionUID = 1L;
    final transient CountDownLatch shuttingDown = new CountDownLatch(1);

    Jobs() {
      setWaitForTasksToCompleteOnShutdown(true);
      setAwaitTerminationSeconds(60);
    }

    @Override
    public void shutdown() {
      shuttingDown.countDown();
      super.shutdown();
    }
  }

  @Test
  void aJobKeepsItsLockAndStoreAlthoughItsExecutorWasCreatedFirst(@TempDir Path directory) {
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(QuoinAutoConfiguration.class, QuoinLockAutoConfiguration.class))
        .withBean(Jobs.class, Jobs::new)
        .withPropertyValues("quoin.data=" + directory)
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          Kv kv = context.getBean(Kv.class);
          Lock lock = context.getBean(LockRegistry.class).obtain("billing");
          CompletableFuture<Boolean> locked = new CompletableFuture<>();
          Future<Boolean> job =
              jobs.submit(() -> {
                locked.complete(lock.tryLock());
                jobs.shuttingDown.await();
                lock.unlock();
                return kv.keyspaces().contains("locks");
              });
          assertThat(locked.join()).isTrue();
          context.close();
          assertThat(job.get()).isTrue();
        });
  }
}
