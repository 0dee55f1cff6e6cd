package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Assertions that the tests of tables and queues share. */
final class Checks {
  static final Duration MINUTE = Duration.ofMinutes(1);

  private Checks() {}

  static void assertFails(ErrorCode code, Runnable call, String... inMessage) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContainingAll(inMessage);
  }

  /** Returns the keys of a selection, which its stream and its pages must agree on. */
  static <K> List<K> keys(Selection<K, ?> selection) {
    List<K> streamed = selection.stream().map(row -> row.key()).toList();
    List<K> paged = new ArrayList<>();
    String token = null;
    do {
      var page = selection.page(1 + streamed.size() / 5, token);
      page.entries().forEach(row -> paged.add(row.key()));
      token = page.nextToken().orElse(null);
    } while (token != null);
    assertThat(paged).isEqualTo(streamed);
    return streamed;
  }
}
