package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.reference.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PasswordChecksTest {
  private final ManualScheduler scheduler = new ManualScheduler();
  private final PasswordChecks checks = new PasswordChecks(scheduler);
  private final List<String> checked = new ArrayList<>();

  private CompletableFuture<Boolean> add(String host, String user, String password) {
    return checks.add(host, user, utf8(user + password), () -> checked.add(user));
  }

  @Test
  void repeatedPasswordIsCheckedOnce() {
    var stale = Stream.generate(() -> add("proxy", "ann", "old")).limit(800).toList();
    scheduler.runAll();
    assertThat(stale).allMatch(CompletableFuture::isDone);
    assertThat(checked).hasSize(1);
  }

  @Test
  void userWhoFillsTheQueueYieldsToOtherUsersAndHosts() {
    var guesses =
        IntStream.range(0, PasswordChecks.MAX_WAITING)
            .mapToObj(i -> add("proxy", "ann", "guess" + i))
            .toList();
    assertThat(guesses).noneMatch(CompletableFuture::isDone);
    assertThat(add("proxy", "ann", "more")).isCompletedExceptionally();
    assertThat(add("proxy", "paul", "right")).isNotDone();
    assertThat(add("other", "rita", "right")).isNotDone();
    scheduler.runAll();
    assertThat(checked).startsWith("ann", "rita", "paul").hasSize(PasswordChecks.MAX_WAITING);
    assertThat(guesses).allMatch(CompletableFuture::isDone);
  }
}
