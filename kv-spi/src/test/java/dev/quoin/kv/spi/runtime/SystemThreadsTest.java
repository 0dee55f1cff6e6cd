package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SystemThreadsTest {
  @Test
  void threadStarterRunsTheTaskOnADaemonThreadWithTheGivenName() {
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    Threads.system().start("quoin-test", () -> ran.complete(Thread.currentThread()));
    Thread thread = ran.join();
    assertThat(thread.getName()).isEqualTo("quoin-test");
    assertThat(thread.isDaemon()).isTrue();
  }

  @Test
  void startedThreadDoesNotInheritThreadLocals() {
    InheritableThreadLocal<String> ofCaller = new InheritableThreadLocal<>();
    ofCaller.set("of a caller");
    CompletableFuture<String> inherited = new CompletableFuture<>();
    Threads.system().start("quoin-test", () -> inherited.complete(String.valueOf(ofCaller.get())));
    assertThat(inherited.join()).isEqualTo("null");
    ofCaller.remove();
  }
}
