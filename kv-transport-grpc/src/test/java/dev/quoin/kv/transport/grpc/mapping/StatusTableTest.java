package dev.quoin.kv.transport.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the error codes against {@code docs/reference/grpc.md} and the {@code .proto}. */
final class StatusTableTest {
  @ParameterizedTest
  @EnumSource(ErrorCode.class)
  void docsListTheGrpcStatusAndRetryabilityOfEveryErrorCode(ErrorCode code) throws Exception {
    String row =
        documentation().stream()
            .filter(line -> line.startsWith("| `" + code + "` |"))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no row for " + code));
    assertThat(row).contains("| `" + StatusMapping.statusOf(code).getCode() + "` |");
    assertThat(row).contains(code.isRetryable() ? "| yes |" : "| no |");
  }

  @ParameterizedTest
  @EnumSource(ErrorCode.class)
  void protoEnumHasEveryErrorCodeWithTheSameNumber(ErrorCode code) {
    assertThat(dev.quoin.kv.transport.grpc.v1.ErrorCode.forNumber(code.number()))
        .hasToString("ERROR_CODE_" + code);
  }

  @ParameterizedTest
  @EnumSource(Status.Code.class)
  void everyGrpcStatusWithoutDetailsMapsToAnErrorCode(Status.Code code) {
    assertThat(StatusMapping.codeOf(Status.fromCode(code))).isNotNull();
    assertThat(StatusMapping.read(new Metadata())).isNull();
  }

  @Test
  void unrecognizedGrpcErrorDetailsDecodeAsAnInternalErrorWithAnUncertainOutcome() {
    Metadata trailers = new Metadata();
    trailers.put(
        StatusMapping.DETAILS,
        com.google.rpc.Status.newBuilder()
            .setMessage("from the future")
            .addDetails(
                com.google.protobuf.Any.pack(
                    com.google.rpc.ErrorInfo.newBuilder()
                        .setDomain(StatusMapping.DOMAIN)
                        .setReason("SOMETHING_NEW")
                        .putMetadata(StatusMapping.OUTCOME, "PERHAPS")
                        .build()))
            .build());
    KvException read = StatusMapping.read(trailers);
    assertThat(read).hasMessage("from the future");
    assertThat(read.code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(read.outcome()).isEqualTo(Outcome.IN_DOUBT);
  }

  @Test
  void malformedOrForeignErrorDetailsAreIgnored() {
    Metadata trailers = new Metadata();
    com.google.protobuf.Any broken =
        com.google.protobuf.Any.newBuilder()
            .setTypeUrl("type.googleapis.com/google.rpc.ErrorInfo")
            .setValue(com.google.protobuf.ByteString.copyFromUtf8("\u0001\u0001"))
            .build();
    trailers.put(
        StatusMapping.DETAILS,
        com.google.rpc.Status.newBuilder()
            .addDetails(broken)
            .addDetails(
                com.google.protobuf.Any.pack(
                    com.google.rpc.ErrorInfo.newBuilder().setDomain("example.com").build()))
            .build());
    assertThat(StatusMapping.read(trailers)).isNull();
  }

  private static List<String> documentation() throws Exception {
    return Files.readAllLines(Path.of("..", "docs", "reference", "grpc.md"));
  }

  @Test
  void streamThatEndsBeforeItsRequestIsWrittenCountsAsALostConnection() {
    Throwable closed = Http2Exception.streamError(3, Http2Error.STREAM_CLOSED, "closed");

    assertThat(StatusMapping.codeOf(Status.INTERNAL.withCause(closed)))
        .isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(StatusMapping.codeOf(Status.INTERNAL)).isEqualTo(ErrorCode.INTERNAL);
  }
}
