package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.tck.internal.FakeClock;
import org.junit.jupiter.api.Test;

final class ScanCursorsTest {
  @Test
  void leastRecentlyUsedScanCursorIsEvicted() {
    ScanCursors cursors = new ScanCursors(at(1));
    long kept = cursors.advance(0, Bytes.utf8("a"));
    long evicted = cursors.advance(0, Bytes.utf8("b"));
    assertThat(cursors.find(kept)).isNotNull();
    for (int i = 0; i < ScanCursors.MAX - 1; i++) {
      cursors.advance(0, Bytes.utf8("c"));
    }
    assertThat(cursors.find(kept)).isEqualTo(new ScanCursors.Position(Bytes.utf8("a"), 0));
    assertThat(cursors.find(evicted)).isNull();
  }

  @Test
  void redisScanCursorIsExactAsADoubleAndInvalidAfterARestart() {
    ScanCursors before = new ScanCursors(at(1_800_000_000_000L));
    ScanCursors after = new ScanCursors(at(1_800_000_000_001L));
    long old = before.advance(0, Bytes.utf8("a"));
    after.advance(0, Bytes.utf8("b"));
    assertThat(after.find(old)).isNull();
    assertThat((long) (double) old).isEqualTo(old).isLessThan(1L << 53);
  }

  private static Clock at(long millis) {
    FakeClock clock = new FakeClock();
    clock.setWallMillis(millis);
    return clock;
  }
}
