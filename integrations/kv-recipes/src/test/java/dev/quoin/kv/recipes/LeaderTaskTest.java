package dev.quoin.kv.recipes;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderTaskTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private LeaderTask start(Kv kv, String name) {
    return LeaderTask.of(
            kv,
            "chief",
            token -> {
              events.add(name + " leads");
              try {
                new CountDownLatch(1).await();
              } finally {
                events.add(name + " ends");
              }
            })
        .value(name)
        .leaseTime(Duration.ofSeconds(1))
        .start();
  }

  @Test
  void closingWaitsForTheFunctionAndHandsOver(@TestKv Kv kv) throws InterruptedException {
    LeaderTask first = start(kv, "a");
    assertThat(events.take()).isEqualTo("a leads");
    start(kv, "never").close();
    LeaderTask second = start(kv, "b");
    first.close();
    assertThat(events.poll()).isEqualTo("a ends");
    assertThat(events.take()).isEqualTo("b leads");
    second.close();
    assertThat(events).containsExactly("b ends");
  }

  @Test
  void lostLeaseInterruptsTheFunctionWhichThenLeadsAgain(@TestKv Kv kv)
      throws InterruptedException {
    try (LeaderTask _ = start(kv, "a")) {
      assertThat(events.take()).isEqualTo("a leads");
      kv.keyspace("locks").deleteRange(KeyRange.all());
      assertThat(events.take()).isEqualTo("a ends");
      assertThat(events.take()).isEqualTo("a leads");
    }
  }

  @Test
  void functionThatThrowsRunsAgainWithAGreaterToken(@TestKv Kv kv) throws InterruptedException {
    BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    LeaderTask.Work failing =
        token -> {
          tokens.add(token);
          throw new IOException("expected");
        };
    try (LeaderTask _ = LeaderTask.of(kv, "chief", failing).start()) {
      assertThat(tokens.take()).isLessThan(tokens.take());
    }
  }

  @Test
  void invalidNameFailsTheStart(@TestKv Kv kv) {
    assertFails(
        ErrorCode.INVALID_ARGUMENT, () -> LeaderTask.of(kv, "{chief}", token -> {}).start());
  }
}
