package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class AccessControlTest {
  private static final SecurityConfig CONFIG =
      new SecurityConfig(true, "boss", "secret", new SecurityConfig.Audit(null, false, 1, 1));

  /** Stores accounts, and fails the first write. */
  private static final class Node implements RequestHandler {
    final List<Entry> entries = new CopyOnWriteArrayList<>();
    final AtomicInteger puts = new AtomicInteger();

    @Override
    public void handle(RequestContext context, Request request, Responder responder) {
      if (!(request instanceof Request.Put put)) {
        responder.answer(new Response.Page(entries, false), true);
      } else if (puts.getAndIncrement() == 0) {
        responder.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the shard has no leader"));
      } else {
        entries.add(new Entry(put.key(), put.value(), new Version(1, 0)));
        responder.answer(new Response.Written(new Version(1, 0)), true);
      }
    }
  }

  @Test
  void creationOfTheFirstAdministratorIsRetriedAfterAFailedWrite() throws Exception {
    Node node = new Node();
    try (AccessControl control =
        AccessControl.start(node, CONFIG, Platform.system(), DispatchListener.NONE)) {
      Awaits.until("the administrator to be authenticated", () -> authenticates(control, "secret"));
      assertThat(authenticates(control, "guess")).isFalse();
      assertThat(node.puts).hasValue(2);
      assertThat(node.entries.get(0).value().toUtf8()).doesNotContain("secret");
    }
  }

  @Test
  void firstAdministratorIsToldToRetryUntilItsAccountIsStored() throws Exception {
    RequestHandler withoutWrites =
        (context, request, responder) -> {
          if (!(request instanceof Request.Put)) {
            responder.answer(new Response.Page(List.of(), false), true);
          }
        };
    try (AccessControl control =
        AccessControl.start(withoutWrites, CONFIG, Platform.system(), DispatchListener.NONE)) {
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
