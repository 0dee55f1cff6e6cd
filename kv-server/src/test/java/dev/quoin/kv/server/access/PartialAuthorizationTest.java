package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The requests of a batch are authorized individually. */
final class PartialAuthorizationTest {
  private static final Response WRITTEN = new Response.Written(new Version(7, 0));
  private static final RequestContext NO_SESSION = RequestContext.until(1);

  private final FakeResponder caller = new FakeResponder();

  private static KvException deny(String missing) {
    return AccessControl.forbidden("ann", missing);
  }

  private static Request put(String keyspace) {
    return new Request.Put(keyspace, utf8("k"), utf8("v"), PutOptions.ALWAYS);
  }

  private static PartialAuthorization select(String... keyspaces) {
    Request.Many many =
        new Request.Many(Stream.of(keyspaces).map(PartialAuthorizationTest::put).toList());
    return PartialAuthorization.of(
        many, new Rights(List.of(Grant.parse("write:mine"))), PartialAuthorizationTest::deny);
  }

  private @Nullable Arrival admitAll(String... keys) {
    List<Request> writes =
        Stream.of(keys)
            .<Request>map(key -> new Request.Put("a", utf8(key), utf8("v"), PutOptions.ALWAYS))
            .toList();
    Rights rights = new Rights(List.of(Grant.parse("write:a/mine")));
    return PartialAuthorization.of(
            new Request.WriteAll("a", writes), rights, PartialAuthorizationTest::deny)
        .admitted(NO_SESSION.withSession(5, 1, 0), caller);
  }

  private List<Object> results() {
    assertThat(caller.answers()).hasSize(1);
    return ((Response.Many) caller.answers().get(0))
        .responses().stream()
            .map(part -> part instanceof Response.Failed failed ? failed.code() : part)
            .toList();
  }

  @Test
  void authorizationKeepsABatchUnchangedIfEveryPartIsPermitted() {
    assertThat(select("mine", "mine")).isNull();
  }

  @Test
  void onlyAuthorizedPartsOfABatchAreForwardedAndResponsesKeepTheirOrder() {
    Arrival admitted = select("other", "mine", "other", "mine").admitted(NO_SESSION, caller);
    assertThat(admitted.request()).isEqualTo(new Request.Many(List.of(put("mine"), put("mine"))));
    Response failed = Response.Failed.of(KvException.notApplied(ErrorCode.OVERLOADED, "busy"));
    admitted.responder().answer(new Response.Many(List.of(WRITTEN, failed)), true);
    assertThat(results())
        .containsExactly(ErrorCode.FORBIDDEN, WRITTEN, ErrorCode.FORBIDDEN, ErrorCode.OVERLOADED);
  }

  @Test
  void authorizationRejectsEveryPartOfAFullyForbiddenBatchAndForwardsNothing() {
    assertThat(select("other", "another").admitted(NO_SESSION, caller)).isNull();
    assertThat(results()).containsExactly(ErrorCode.FORBIDDEN, ErrorCode.FORBIDDEN);
  }

  @Test
  void batchInAClientSessionIsRejectedEntirelyIfOneWriteIsForbidden() {
    RequestContext session = NO_SESSION.withSession(5, 1, 0);
    assertThat(select("mine", "other").admitted(session, caller)).isNull();
    assertThat(caller.answers()).isEmpty();
    assertThat(caller.ends()).isOne();
    assertThat(caller.code()).isEqualTo(ErrorCode.FORBIDDEN);
  }

  @Test
  void forbiddenWritesOfAWriteAllKeepTheirPositionsAndAnEarlierResult() {
    Arrival admitted = admitAll("other1", "mine", "other2");
    assertThat(((Request.WriteAll) admitted.request()).excluded()).containsExactlyInAnyOrder(0, 2);
    // An earlier attempt, which still had the right, has applied the last write.
    admitted
        .responder()
        .answer(new Response.Many(List.of(Request.WriteAll.LEFT_OUT, WRITTEN, WRITTEN)), true);
    assertThat(results()).containsExactly(ErrorCode.FORBIDDEN, WRITTEN, WRITTEN);
  }

  @Test
  void fullyForbiddenWriteAllFailsAsAWholeBecauseAnEarlierAttemptMayBeInDoubt() {
    assertThat(admitAll("other1", "other2")).isNull();
    assertThat(caller.code()).isEqualTo(ErrorCode.FORBIDDEN);
  }
}
