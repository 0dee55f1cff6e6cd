package dev.quoin.kv.listener.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which commands run while the client leaves its replies unread. */
final class RunAheadTest {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  private final RunAhead runAhead = new RunAhead();
  private long balance;
  private long unreadBytes = 128 * KIB;
  private int waitingBytes;

  /** Receives commands, and runs those that may run. */
  private void receive(int count, int commandBytes, int replyBytes) {
    for (int i = 0; i < count; i++) {
      waitingBytes += commandBytes;
      while (runAhead.allows(balance, unreadBytes, waitingBytes)) {
        waitingBytes -= commandBytes;
        unreadBytes += replyBytes;
        balance += replyBytes - commandBytes;
      }
    }
  }

  @Test
  void importKeepsItsRepliesInsteadOfItsCommands() {
    receive(1_000_000, 240, 5);

    assertThat(waitingBytes).isZero();
    assertThat(runAhead.replacedBytes(unreadBytes)).isEqualTo(128 * KIB + 5_000_000);
  }

  @Test
  void shortPipelineWaitsForItsReader() {
    receive(10_000, 30, MIB);

    assertThat(unreadBytes).isEqualTo(128 * KIB);
    assertThat(runAhead.replacedBytes(unreadBytes)).isZero();
  }

  @Test
  void longRepliesTakeASmallPartOfTheWaitingCommandsEvenAfterAnImport() {
    receive(1_000_000, 240, 5);
    long before = unreadBytes;

    receive(MIB, 32, 10 * KIB);

    assertThat(unreadBytes - before).isBetween(1L, 2L * MIB + 20 * KIB);
  }
}
