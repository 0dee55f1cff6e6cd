package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeysCommandBudgetTest {
  @Test
  void commandsShareOneLimitUntilTheyEndOrStopRenewing() {
    VirtualTime time = new VirtualTime(1);
    KeysCommandBudget keys = new KeysCommandBudget(time, Duration.ofSeconds(10), HeapShare.WHOLE);
    long limit = Math.max(keys.maxBytesPerCommand(), Share.COLLECTED_KEYS.ofHeap());
    assertThat(keys.hold(1, limit)).isTrue();
    assertThat(keys.hold(2, 1)).isFalse();
    keys.release(1);
    assertThat(keys.hold(2, limit)).isTrue();
    time.advance(Duration.ofSeconds(11));
    assertThat(keys.hold(3, limit)).isTrue();
  }
}
