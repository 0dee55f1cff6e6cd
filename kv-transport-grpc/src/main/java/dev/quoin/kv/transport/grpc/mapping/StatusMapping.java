package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.protobuf.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Maps failures to and from gRPC statuses. Any gRPC client understands the status code, and the
 * status details let Quoin's client restore the exact error. {@code docs/reference/grpc.md} lists
 * the mapping.
 */
public final class StatusMapping {
  /** The {@code domain} of Quoin's {@code google.rpc.ErrorInfo}. */
  static final String DOMAIN = "quoin.dev";

  /** The ErrorInfo metadata key for the outcome. */
  static final String OUTCOME = "outcome";

  static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  /**
   * The maximum number of characters of a message to send. Clients accept 8 KiB of trailers by
   * default, and the message appears in them twice: percent-encoded, with three bytes per non-ASCII
   * byte, and in base64.
   */
  private static final int MAX_MESSAGE_CHARS = 500;

  private static final Duration RETRY_DELAY = Duration.newBuilder().setNanos(50_000_000).build();

  private StatusMapping() {}

  public static void close(ServerCall<?, ?> call, KvException failure) {
    String message = message(failure);
    Metadata trailers = new Metadata();
    trailers.put(DETAILS, details(failure, message));
    call.close(statusOf(failure.code()).withDescription(message), trailers);
  }

  private static com.google.rpc.Status details(KvException failure, String message) {
    com.google.rpc.Status.Builder details =
        com.google.rpc.Status.newBuilder()
            .setCode(statusOf(failure.code()).getCode().value())
            .setMessage(message)
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder()
                        .setReason(failure.code().name())
                        .setDomain(DOMAIN)
                        .putMetadata(OUTCOME, failure.outcome().name())
                        .build()));
    if (failure.isRetryable()) {
      details.addDetails(Any.pack(RetryInfo.newBuilder().setRetryDelay(RETRY_DELAY).build()));
    }
    return details.build();
  }

  /** Returns the message of a failure, truncated for sending. */
  static String message(KvException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.length() <= MAX_MESSAGE_CHARS) {
      return message;
    }
    int end = Character.isHighSurrogate(message.charAt(MAX_MESSAGE_CHARS - 1)) ? 1 : 0;
    return message.substring(0, MAX_MESSAGE_CHARS - end) + "…";
  }

  static Status statusOf(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, TOO_LARGE -> Status.INVALID_ARGUMENT;
      case CONDITION_FAILED, CROSS_SHARD, CLOSED, IN_USE, WRONG_ENGINE, FORMAT_TOO_NEW ->
          Status.FAILED_PRECONDITION;
      case NOT_FOUND -> Status.NOT_FOUND;
      case UNSUPPORTED -> Status.UNIMPLEMENTED;
      case UNAUTHENTICATED -> Status.UNAUTHENTICATED;
      case FORBIDDEN -> Status.PERMISSION_DENIED;
      case DEADLINE_EXCEEDED -> Status.DEADLINE_EXCEEDED;
      case UNAVAILABLE -> Status.UNAVAILABLE;
      case OVERLOADED, NO_SPACE -> Status.RESOURCE_EXHAUSTED;
      case CANCELLED -> Status.CANCELLED;
      case SESSION_EXPIRED, CONFLICT -> Status.ABORTED;
      case HISTORY_GONE -> Status.OUT_OF_RANGE;
      case DAMAGED -> Status.DATA_LOSS;
      case IO_ERROR, INTERNAL -> Status.INTERNAL;
    };
  }

  /** Returns the failure that a Quoin node put in the trailers, or null if there is none. */
  public static @Nullable KvException read(@Nullable Metadata trailers) {
    com.google.rpc.Status details = trailers == null ? null : trailers.get(DETAILS);
    if (details == null) {
      return null;
    }
    for (Any detail : details.getDetailsList()) {
      ErrorInfo info = errorInfo(detail);
      if (info != null && info.getDomain().equals(DOMAIN)) {
        return new KvException(
            named(ErrorCode.values(), info.getReason(), ErrorCode.INTERNAL),
            named(Outcome.values(), info.getMetadataOrDefault(OUTCOME, ""), Outcome.IN_DOUBT),
            details.getMessage());
      }
    }
    return null;
  }

  private static @Nullable ErrorInfo errorInfo(Any detail) {
    try {
      return detail.is(ErrorInfo.class) ? detail.unpack(ErrorInfo.class) : null;
    } catch (InvalidProtocolBufferException e) {
      // Not from a Quoin node. The caller falls back to the status code.
      return null;
    }
  }

  /** Returns the named constant, or {@code unknown} for a name added in a later release. */
  private static <E extends Enum<E>> E named(E[] values, String name, E unknown) {
    for (E value : values) {
      if (value.name().equals(name)) {
        return value;
      }
    }
    return unknown;
  }

  /** Returns the error code for a status that came from gRPC itself or from a proxy. */
  public static ErrorCode codeOf(Status status) {
    // gRPC reports INTERNAL if a proxy ends a stream before its request was written.
    if (status.getCause() instanceof Http2Exception reset
        && reset.error() == Http2Error.STREAM_CLOSED) {
      return ErrorCode.UNAVAILABLE;
    }
    return switch (status.getCode()) {
      case OK, UNKNOWN, ABORTED, INTERNAL -> ErrorCode.INTERNAL;
      case CANCELLED -> ErrorCode.CANCELLED;
      case INVALID_ARGUMENT, OUT_OF_RANGE, ALREADY_EXISTS, FAILED_PRECONDITION ->
          ErrorCode.INVALID_ARGUMENT;
      case DEADLINE_EXCEEDED -> ErrorCode.DEADLINE_EXCEEDED;
      case NOT_FOUND -> ErrorCode.NOT_FOUND;
      case UNIMPLEMENTED -> ErrorCode.UNSUPPORTED;
      case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
      case PERMISSION_DENIED -> ErrorCode.FORBIDDEN;
      case RESOURCE_EXHAUSTED ->
          String.valueOf(status.getDescription()).contains("exceeds maximum size")
              ? ErrorCode.TOO_LARGE
              : ErrorCode.OVERLOADED;
      case UNAVAILABLE -> ErrorCode.UNAVAILABLE;
      case DATA_LOSS -> ErrorCode.DAMAGED;
    };
  }

  /** Returns a one-line description of a status and its cause, for error messages. */
  public static String describe(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().name());
    if (status.getDescription() != null) {
      text.append(": ").append(firstLine(status.getDescription()));
    }
    Throwable cause = status.getCause();
    if (cause != null && cause.getMessage() != null) {
      text.append(": ").append(firstLine(cause.getMessage()));
    }
    return text.toString();
  }

  private static String firstLine(String text) {
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }
}
