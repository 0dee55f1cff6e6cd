package dev.quoin.kv.internal.call;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RangeDeletionTest {
  private final RangeDeletion deletion = new RangeDeletion(from("a"), 0);

  private static Request.DeleteRange from(String key) {
    return new Request.DeleteRange("k", KeyRange.of(utf8(key), utf8("z")));
  }

  private static Response failure(ErrorCode code) {
    return new Response.Failed(code, Outcome.NOT_APPLIED, "rejected");
  }

  private void deleteFrom(String key, int steps) {
    for (int i = 0; i < steps; i++) {
      assertThat(deletion.request()).isEqualTo(from(key));
      deletion.answered(new Response.Removed(10, true));
    }
  }

  private void assertFails(Response response, ErrorCode code, Outcome outcome) {
    assertThatThrownBy(() -> deletion.answered(response))
        .isInstanceOfSatisfying(
            KvException.class,
            e -> {
              assertThat(e.code()).isEqualTo(code);
              assertThat(e.outcome()).isEqualTo(outcome);
            });
  }

  @Test
  void rangeDeletionLooksUpTheFirstRemainingKeyAndContinuesFromThere() {
    deleteFrom("a", 8);
    assertThat(((Request.Scan) deletion.request()).scan().range()).isEqualTo(from("a").range());
    deletion.answered(
        new Response.Page(List.of(new Entry(utf8("m"), Bytes.EMPTY, new Version(1, 0))), false));
    // A stale replica may have missed any number of keys before "m".
    for (int left = 9; left >= 0; left--) {
      assertThat(deletion.request())
          .isEqualTo(new Request.DeleteRange("k", KeyRange.of(utf8("a"), utf8("m\0"))));
      deletion.answered(new Response.Removed(10, left > 0));
    }
    deleteFrom("m\0", 8);
    deletion.answered(new Response.Page(List.of(), false));
    deleteFrom("m\0", 1);
    assertThat(deletion.isComplete()).isFalse();
    deletion.answered(new Response.Removed(1, false));
    assertThat(deletion.isComplete()).isTrue();
    assertThat(deletion.removed()).isEqualTo(271);
  }

  @Test
  void rangeDeletionContinuesIfLookingUpTheNextKeyIsForbidden() {
    deleteFrom("a", 8);
    deletion.answered(failure(ErrorCode.FORBIDDEN));
    deleteFrom("a", 20);
    assertFails(failure(ErrorCode.FORBIDDEN), ErrorCode.FORBIDDEN, Outcome.PARTIAL);
  }

  @Test
  void rangeDeletionReportsThatItWasPartlyAppliedIfLookingUpTheNextKeyFails() {
    deleteFrom("a", 8);
    assertFails(failure(ErrorCode.OVERLOADED), ErrorCode.OVERLOADED, Outcome.PARTIAL);
  }

  @Test
  void rangeDeletionReportsThatItWasPartlyAppliedIfItsSessionExpiresMidway() {
    deleteFrom("a", 1);
    assertFails(failure(ErrorCode.SESSION_EXPIRED), ErrorCode.UNAVAILABLE, Outcome.PARTIAL);
  }

  @Test
  void rangeDeletionReportsAnUnknownOutcomeAfterAnUnexpectedResponse() {
    assertFails(Response.Done.INSTANCE, ErrorCode.INTERNAL, Outcome.IN_DOUBT);
  }
}
