package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.RequestService.Caller;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.tck.Awaits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class AccessControlTest {
  private static final SecurityConfig CONFIG =
      new SecurityConfig(
          true,
          "boss",
          "secret",
          new SecurityConfig.Audit(null, false, 1, 1),
          new SecurityConfig.Tokens(null, "quoin", "quoin", "roles", null, Map.of(), List.of()));

  /** Stores accounts, and fails the first write. */
  private static final class Node extends FakeAccounts {
    final AtomicInteger puts = new AtomicInteger();

    @Override
    public void execute(RequestContext context, Request request, Caller caller) {
      Request.Put put = (Request.Put) request;
      if (puts.getAndIncrement() == 0) {
        caller.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the shard has no leader"));
      } else {
        entries.add(new Entry(put.key(), put.value(), new Version(1, 0)));
        caller.answer(new Response.Written(new Version(1, 0)));
      }
    }
  }

  @Test
  void creationOfTheFirstAdministratorIsRetriedAfterAFailedWrite() throws Exception {
    Node node = new Node();
    try (AccessControl control = node.start(CONFIG, null, Platform.system())) {
      Awaits.until("the administrator to be authenticated", () -> authenticates(control, "secret"));
      assertThat(authenticates(control, "guess")).isFalse();
      assertThat(node.puts).hasValue(2);
      assertThat(node.entries.get(0).value().toUtf8()).doesNotContain("secret");
    }
  }

  @Test
  void firstAdministratorIsToldToRetryUntilItsAccountIsStored() throws Exception {

    try (AccessControl control = new FakeAccounts().start(CONFIG, null, Platform.system())) {
      // The rejection of another user shows that the empty accounts have been loaded.
      Awaits.until(() -> rejection(control, "guest") == ErrorCode.UNAUTHENTICATED);
      assertThat(rejection(control, "boss")).isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }

  private static ErrorCode rejection(AccessControl control, String user) {
    return control
        .identify(new Credentials(user, "secret"), "")
        .handle((identity, failure) -> ((KvException) failure).code())
        .join();
  }

  private static boolean authenticates(AccessControl control, String password) {
    CompletableFuture<Identity> found = control.identify(new Credentials("boss", password), "");
    return found
        .handle((identity, failure) -> failure == null && identity.name().equals("boss"))
        .join();
  }
}
