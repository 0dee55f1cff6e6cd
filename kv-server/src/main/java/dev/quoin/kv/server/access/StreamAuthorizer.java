package dev.quoin.kv.server.access;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authorizes a scan or a watch again before each response, because rights can change meanwhile. */
final class StreamAuthorizer extends ForwardingResponder {
  private final Supplier<@Nullable KvException> denial;
  private final Consumer<KvException> reject;
  private volatile boolean isRevoked;

  /** {@code denial} returns null while allowed; {@code reject} audits and fails the request. */
  StreamAuthorizer(
      Supplier<@Nullable KvException> denial, Consumer<KvException> reject, Responder caller) {
    super(caller);
    this.denial = denial;
    this.reject = reject;
  }

  @Override
  public void answer(Response response, boolean last) {
    if (isRevoked) {
      return;
    }
    KvException error = denial.get();
    if (error == null) {
      super.answer(response, last);
    } else {
      isRevoked = true;
      reject.accept(error);
    }
  }

  @Override
  public void fail(KvException failure) {
    if (!isRevoked) {
      super.fail(failure);
    }
  }

  @Override
  public boolean isCancelled() {
    return isRevoked || super.isCancelled();
  }
}
