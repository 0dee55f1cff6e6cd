package dev.quoin.kv.backup.s3;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * One HTTP exchange with limits on time and response size. The JDK's request timeout is not enough:
 * it stops applying once the response headers arrive, and cannot distinguish a slow upload from a
 * stalled one.
 *
 * <p>{@code HttpClient.sendAsync} and {@code BodySubscribers.fromSubscriber} complete in the common
 * pool, which the application's tasks may occupy. So a thread of the scheduler calls {@code send},
 * and this class receives the body itself.
 */
final class Transfer implements HttpResponse.BodySubscriber<byte[]> {
  static final int MAX_BYTES = 64 << 20;

  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_TIME = Duration.ofMinutes(10);
  private static final int CHECK_MILLIS = 50;

  private final Clock clock;
  private final Scheduler scheduler;
  private final S3Errors failures;
  private final long startNanos;
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final CompletableFuture<byte[]> complete = new CompletableFuture<>();
  private volatile long progressNanos;
  private volatile boolean tooLarge;

  Transfer(Platform platform, S3Errors failures) {
    this.clock = platform.clock();
    this.scheduler = platform.scheduler();
    this.failures = failures;
    this.startNanos = clock.nanos();
    this.progressNanos = startNanos;
  }

  /** Returns a request body that resets the stall timer as it is sent. */
  BodyPublisher publisher(Bytes body) {
    return body.isEmpty()
        ? BodyPublishers.noBody()
        : BodyPublishers.fromPublisher(
            BodyPublishers.ofInputStream(() -> stream(body)), body.length());
  }

  private InputStream stream(Bytes body) {
    return new ByteArrayInputStream(
        UnsafeBytes.array(body), UnsafeBytes.offset(body), body.length()) {
      @Override
      public synchronized int read(byte[] target, int offset, int length) {
        progressNanos = clock.nanos();
        return super.read(target, offset, length);
      }
    };
  }

  /** Sends the request and waits for the whole response, whatever its status. */
  HttpResponse<byte[]> run(HttpClient client, HttpRequest request, BooleanSupplier closed) {
    FutureTask<HttpResponse<byte[]>> pending =
        new FutureTask<>(() -> client.send(request, head -> this));
    scheduler.executeBlocking(pending);
    try {
      while (true) {
        try {
          HttpResponse<byte[]> response = pending.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
          checkSize();
          return response;
        } catch (TimeoutException e) {
          if (closed.getAsBoolean()) {
            throw failures.abandoned(ErrorCode.CLOSED, "the target was closed");
          }
          checkSize();
          checkTime();
        }
      }
    } catch (ExecutionException e) {
      // The client wraps the failure of an exchange in an exception of its own.
      Throwable thrown = Objects.requireNonNullElse(e.getCause(), e);
      throw failures.broken(Objects.requireNonNullElse(thrown.getCause(), thrown));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failures.abandoned(ErrorCode.CANCELLED, "the thread was interrupted");
    } finally {
      // If the exchange is unfinished, the interrupt makes the client close the connection.
      pending.cancel(true);
    }
  }

  private void checkSize() {
    if (tooLarge) {
      throw failures.abandoned(
          ErrorCode.TOO_LARGE, "the response exceeds 64 MiB, the maximum size of a backup file");
    }
  }

  private void checkTime() {
    long now = clock.nanos();
    if (now - startNanos > MAX_TIME.toNanos()) {
      throw failures.timedOut(
          "the request did not finish within " + MAX_TIME.toMinutes() + " minutes");
    }
    if (now - progressNanos > STALL_TIMEOUT.toNanos()) {
      throw failures.timedOut(
          "the request made no progress for " + STALL_TIMEOUT.toSeconds() + " seconds");
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    progressNanos = clock.nanos();
    for (ByteBuffer buffer : buffers) {
      if (buffer.remaining() > MAX_BYTES - received.size()) {
        tooLarge = true;
        return;
      }
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(bytes);
      received.writeBytes(bytes);
    }
  }

  @Override
  public void onError(Throwable failure) {
    complete.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    complete.complete(received.toByteArray());
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return complete;
  }
}
