package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MirrorTest {
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  private Mirror<String, Long> start(Kv kv) {
    Mirror<String, Long> mirror =
        Mirror.of(numbers(kv), KeyRange.prefix(utf8("n/")))
            .onChange((key, value) -> {
              calls.add(key + "=" + value.map(String::valueOf).orElse("none"));
              throw new IllegalStateException("a listener's failure must not stop the mirror");
            })
            .start();
    mirror.awaitComplete(Duration.ofSeconds(30));
    return mirror;
  }

  private static TypedKeyspace<String, Long> numbers(Kv kv) {
    return kv.keyspace("numbers").typed(Codec.utf8(), Codec.int64());
  }

  @Test
  void mirrorListsItsRangeAndFollowsChangesAndADrop(@TestKv Kv kv) throws InterruptedException {
    numbers(kv).put("n/b", 2L);
    numbers(kv).put("other", 0L);
    try (Mirror<String, Long> mirror = start(kv)) {
      Map<String, Long> map = mirror.asMap();
      assertThat(map).isEqualTo(Map.of("n/b", 2L));
      assertThat(mirror.isCurrent()).isTrue();
      assertThat(calls.take()).isEqualTo("n/b=2");

      numbers(kv).put("n/a", 1L);
      assertThat(calls.take()).isEqualTo("n/a=1");
      assertThat(map.keySet()).containsExactly("n/a", "n/b");
      numbers(kv).delete("n/b");
      assertThat(calls.take()).isEqualTo("n/b=none");
      kv.dropKeyspace("numbers");
      assertThat(calls.take()).isEqualTo("n/a=none");
      numbers(kv).put("n/c", 3L);
      assertThat(calls.take()).isEqualTo("n/c=3");
      assertThat(map.values()).containsExactly(3L);
      assertThatThrownBy(map::clear).isInstanceOf(UnsupportedOperationException.class);
    }
  }

  @Test
  void entryThatCannotBeDecodedFailsOnlyItsOwnReads(@TestKv Kv kv) throws InterruptedException {
    kv.keyspace("numbers").put(utf8("n/bad"), utf8("no number"));
    numbers(kv).put("n/good", 1L);
    try (Mirror<String, Long> mirror = start(kv)) {
      assertThat(calls.take()).isEqualTo("n/good=1");
      assertThat(mirror.asMap().get("n/good")).isOne();
      assertThatThrownBy(() -> mirror.asMap().get("n/bad")).hasMessageContaining("n/bad");
      numbers(kv).put("n/bad", 2L);
      assertThat(calls.take()).isEqualTo("n/bad=2");
    }
  }

  @Test
  void listenerLosesAnEntryThatNoLongerDecodes(@TestKv Kv kv) throws InterruptedException {
    numbers(kv).put("n/a", 1L);
    try (Mirror<String, Long> _ = start(kv)) {
      assertThat(calls.take()).isEqualTo("n/a=1");
      kv.keyspace("numbers").put(utf8("n/a"), utf8("no number"));
      assertThat(calls.take()).isEqualTo("n/a=none");
      numbers(kv).delete("n/a");
      numbers(kv).batch(batch -> batch.put("n/b", 7L).put("n/b", 90L));
      assertThat(List.of(calls.take(), calls.take())).containsExactly("n/b=7", "n/b=90");
    }
  }

  @Test
  void mirrorOfAClosedStoreFailsAtOnce(@TestKv Kv kv) {
    Keyspace keyspace = kv.keyspace("numbers");
    kv.close();
    try (Mirror<Bytes, Bytes> mirror = Mirror.of(keyspace, KeyRange.all()).start()) {
      assertFails(ErrorCode.CLOSED, () -> mirror.awaitComplete(Duration.ofDays(1)));
      assertThat(mirror.isCurrent()).isFalse();
    }
  }
}
