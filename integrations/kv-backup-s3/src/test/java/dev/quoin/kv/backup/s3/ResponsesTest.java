package dev.quoin.kv.backup.s3;

import static dev.quoin.kv.backup.s3.Targets.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests error and malformed responses, which a scripted HTTP server sends. */
@Tag("extended")
class ResponsesTest {
  private HttpServer server;
  private BackupTarget target;

  @BeforeEach
  void start() throws IOException {
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    server.start();
    target = Targets.open("s3://abc", Targets.environment(server.getAddress().getPort()));
  }

  @AfterEach
  void stop() {
    target.close();
    server.stop(0);
  }

  private void respondWith(int status, String body) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    "507, XMinioStorageFull, NO_SPACE",
    "403, QuotaExceeded, NO_SPACE",
    "503, SlowDown, OVERLOADED",
    "400, ThrottlingException, OVERLOADED",
    "400, TokenRefreshRequired, UNAVAILABLE",
    "500, InternalError, UNAVAILABLE",
    "400, RequestTimeout, DEADLINE_EXCEEDED",
    "400, BadDigest, IO_ERROR",
    "400, EntityTooLarge, TOO_LARGE",
    "400, ExpiredToken, UNAUTHENTICATED",
    "403, RequestTimeTooSkewed, UNAUTHENTICATED",
    "403, AccessDenied, FORBIDDEN",
    "403, InvalidObjectState, FORBIDDEN",
    "501, NotImplemented, INVALID_ARGUMENT"
  })
  void s3ErrorResponsesMapToErrorCodes(int status, String name, ErrorCode code) {
    respondWith(
        status,
        "<Error><Code>%s</Code><Message>why</Message><Token-0>%s</Token-0></Error>"
            .formatted(name, Targets.SECRET));
    assertFails(
        code,
        "HTTP " + status + " " + name + " (why); ",
        () -> target.write("f", "n", Bytes.EMPTY));
  }

  @Test
  void accessDeniedNamesTheRightsOfAnEncryptedBucketToo() {
    respondWith(403, "<Error><Code>AccessDenied</Code></Error>");
    assertFails(ErrorCode.FORBIDDEN, "kms:GenerateDataKey and kms:Decrypt", () -> target.list("f"));
  }

  @Test
  void wrongRegionErrorNamesTheCorrectRegion() {
    respondWith(
        400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>");
    assertFails(ErrorCode.INVALID_ARGUMENT, "set AWS_REGION to eu-west-1", () -> target.list("f"));
  }

  @Test
  void http404FromANonS3ServerFailsAsAWrongEndpoint() {
    respondWith(404, "no such route");
    assertFails(ErrorCode.INVALID_ARGUMENT, "AWS_ENDPOINT_URL", () -> target.read("f", "n"));
    assertFails(ErrorCode.INVALID_ARGUMENT, "AWS_ENDPOINT_URL", () -> target.delete("f", "n"));
  }

  @Test
  void s3UploadFailsWhenTheResponseHasNoETag() {
    respondWith(200, "<html/>");
    assertFails(ErrorCode.IO_ERROR, "no ETag", () -> target.write("f", "n", Bytes.EMPTY));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<Contents>",
        "<Contents><Key>f/n</Key></Contents>",
        "<IsTruncated>true</IsTruncated>",
        "<IsTruncated>true</IsTruncated><NextContinuationToken>same</NextContinuationToken>"
      })
  void s3ListingFailsWithAnIoErrorOnAMalformedResponse(String content) {
    respondWith(200, "<ListBucketResult>" + content + "</ListBucketResult>");
    assertFails(ErrorCode.IO_ERROR, "(expected: ", () -> target.list("f"));
  }

  @Test
  void s3DownloadFailsWhenTheResponseExceeds64MiB() {
    respondWith(200, "x".repeat(Transfer.MAX_BYTES + 1));
    assertFails(ErrorCode.TOO_LARGE, "64 MiB", () -> target.read("f", "n"));
  }

  @Test
  @Tag("integration")
  void s3DownloadOfAnEndlessResponseTimesOutAndClosesTheConnection() throws Exception {
    CompletableFuture<IOException> disconnected = new CompletableFuture<>();
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            while (true) {
              exchange.getResponseBody().write('x');
              exchange.getResponseBody().flush();
            }
          } catch (IOException e) {
            disconnected.complete(e);
          }
        });
    // The client reads the clock whenever bytes arrive.
    FakeClock clock = new FakeClock();
    clock.advanceOnEachRead(Duration.ofMillis(50));
    try (BackupTarget slow = Targets.open("s3://abc", server.getAddress().getPort(), clock)) {
      assertFails(ErrorCode.DEADLINE_EXCEEDED, "within 10 minutes", () -> slow.read("f", "n"));
      assertThat(disconnected).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
