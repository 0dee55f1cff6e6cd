package dev.quoin.kv.backup.s3;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions for one failed S3 request, with advice for the operator.
 *
 * @param action the attempted operation, such as {@code read s3://bucket/folder/name}
 * @param location the bucket and endpoint of the request
 * @param mutates whether the request modifies the bucket
 */
record S3Errors(String action, Location location, boolean mutates) {
  private static final int MAX_QUOTE_LENGTH = 300;
  private static final String CHECK_ENDPOINT = "check that AWS_ENDPOINT_URL points to an S3 server";
  private static final String CHECK_NETWORK = "check the server and the network";

  private record Diagnosis(ErrorCode code, String advice) {}

  static KvException invalid(String what, String found, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "%s: %s (expected: %s)".formatted(what, found, expected));
  }

  /** Returns the exception for a request that was abandoned but may have reached the server. */
  KvException abandoned(ErrorCode code, String reason) {
    return failure(code, true, reason, null);
  }

  KvException timedOut(String reason) {
    return abandoned(ErrorCode.DEADLINE_EXCEEDED, reason + "; " + CHECK_NETWORK);
  }

  /** Returns the exception for a success response that is not a valid S3 response. */
  KvException malformed(String found, String expected) {
    return abandoned(
        ErrorCode.IO_ERROR,
        "received %s (expected: %s); %s".formatted(found, expected, CHECK_ENDPOINT));
  }

  /** Returns the exception for a connection or TLS failure. */
  KvException broken(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return failure(
            ErrorCode.INVALID_ARGUMENT,
            false,
            "the server's certificate was rejected (%s); it must match the host name, and its CA must be in the JVM's trust store"
                .formatted(cause.getMessage()),
            thrown);
      }
    }
    return thrown instanceof ConnectException
        ? failure(
            ErrorCode.UNAVAILABLE,
            false,
            "the host is unknown or does not accept connections; " + CHECK_NETWORK,
            thrown)
        : failure(
            ErrorCode.UNAVAILABLE,
            true,
            "the connection failed (" + thrown + "); " + CHECK_NETWORK,
            thrown);
  }

  /** Returns the exception for an HTTP error response. */
  KvException refused(HttpResponse<byte[]> response) {
    int status = response.statusCode();
    Xml error = Xml.parse(response.body(), "Error");
    String name = error == null ? "" : error.text("Code");
    String region =
        response
            .headers()
            .firstValue("x-amz-bucket-region")
            .orElse(error == null ? "" : error.text("Region"));
    Diagnosis diagnosis =
        status <= 400 && !region.isEmpty() && !region.equals(location.region())
            ? new Diagnosis(
                ErrorCode.INVALID_ARGUMENT,
                "set AWS_REGION to %s instead of %s".formatted(quote(region), location.region()))
            : diagnose(status, name);
    // Quote only the code and message: other fields can echo the request, including its token.
    String details = error == null ? "" : " " + quote(name + " (" + error.text("Message") + ")");
    return failure(
        diagnosis.code(),
        status >= 500,
        "HTTP " + status + details + "; " + diagnosis.advice(),
        null);
  }

  private Diagnosis diagnose(int status, String name) {
    if (status == 507 || name.endsWith("QuotaExceeded")) {
      return new Diagnosis(ErrorCode.NO_SPACE, "prune old backups or give the bucket more space");
    }
    return switch (name) {
      case "NoSuchBucket" ->
          new Diagnosis(ErrorCode.NOT_FOUND, "create the bucket " + location.bucket() + " first");
      case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
          new Diagnosis(
              ErrorCode.UNAUTHENTICATED, "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
      case "ExpiredToken", "InvalidToken" ->
          new Diagnosis(ErrorCode.UNAUTHENTICATED, "renew the credentials and AWS_SESSION_TOKEN");
      case "RequestTimeTooSkewed" ->
          new Diagnosis(ErrorCode.UNAUTHENTICATED, "correct the clock of this machine");
      case "InvalidObjectState" ->
          new Diagnosis(ErrorCode.FORBIDDEN, "restore the object from archive storage first");
      case "BadDigest", "IncompleteBody", "XAmzContentSHA256Mismatch" ->
          new Diagnosis(ErrorCode.IO_ERROR, CHECK_NETWORK);
      case "RequestTimeout" -> diagnose(408);
      case "EntityTooLarge" -> diagnose(413);
      case "TokenRefreshRequired" ->
          new Diagnosis(ErrorCode.UNAVAILABLE, "try again with renewed credentials");
      case "SlowDown",
          "Throttling",
          "ThrottlingException",
          "RequestThrottled",
          "RequestLimitExceeded" ->
          diagnose(429);
      default -> diagnose(status);
    };
  }

  private static Diagnosis diagnose(int status) {
    return switch (status) {
      case 401, 403 ->
          new Diagnosis(
              ErrorCode.FORBIDDEN,
              "the access key needs s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject,"
                  + " and with SSE-KMS also kms:GenerateDataKey and kms:Decrypt");
      case 408, 504 -> new Diagnosis(ErrorCode.DEADLINE_EXCEEDED, CHECK_NETWORK);
      case 413 ->
          new Diagnosis(
              ErrorCode.TOO_LARGE,
              "configure the server and its proxies to accept requests of 64 MiB");
      case 429 -> new Diagnosis(ErrorCode.OVERLOADED, "try again later");
      default ->
          status == 307 || status == 409 || (status >= 500 && status != 501)
              ? new Diagnosis(ErrorCode.UNAVAILABLE, "try again later")
              : new Diagnosis(ErrorCode.INVALID_ARGUMENT, CHECK_ENDPOINT);
    };
  }

  private static String quote(String text) {
    return text.substring(0, Math.min(text.length(), MAX_QUOTE_LENGTH))
        .replaceAll("\\p{Cntrl}", " ");
  }

  private KvException failure(
      ErrorCode code, boolean mayHaveRun, String reason, @Nullable Throwable cause) {
    return new KvException(
        code,
        mutates && mayHaveRun ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
        "cannot %s at %s: %s".formatted(action, location.base().getRawAuthority(), reason),
        cause);
  }
}
