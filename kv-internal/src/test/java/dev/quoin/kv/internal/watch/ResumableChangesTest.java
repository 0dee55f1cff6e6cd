package dev.quoin.kv.internal.watch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Change;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResumableChangesTest {
  private static Change changeAfter(WatchToken before) {
    Response.Changed changed = new Response.Changed(5, utf8("k"), null, new Version(1, 0), 0, null);
    return before
        .changesIn(
            new Response.Changes(1, List.of(new Response.Changes.Part(1, 6, List.of(changed)))))
        .get(0);
  }

  @Test
  void watchEventsAreEqualOnlyIfTheirResumeTokensAreEqual() {
    Change first = changeAfter(WatchToken.NOW);
    Change again = changeAfter(WatchToken.NOW);
    assertThat(again)
        .isEqualTo(first)
        .hasSameHashCodeAs(first)
        .isNotEqualTo(changeAfter(WatchToken.NOW.with(2, 9)));
  }
}
