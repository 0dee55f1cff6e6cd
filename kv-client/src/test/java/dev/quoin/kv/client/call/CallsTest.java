package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CallsTest {
  /** A thread that runs out of memory while it delivers a result drops that result. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("integration")
  void blockingCallEndsEvenIfItsResultIsLost() {
    AtomicBoolean cancelled = new AtomicBoolean();
    Interceptor silent = (context, request, reply) -> () -> cancelled.set(true);
    Calls calls =
        Calls.of(
            silent,
            Platform.system(),
            new CallTracer(Tracer.NONE),
            new AcceptedCalls("client", true, Platform.system()),
            ClientListener.NONE);
    Request write = new Request.DeleteRange("users", KeyRange.prefix(KEY));

    KvException failure =
        catchThrowableOfType(
            KvException.class, () -> calls.await(calls.call(1, write, Function.identity())));

    assertThat(failure.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(cancelled).isTrue();
  }
}
