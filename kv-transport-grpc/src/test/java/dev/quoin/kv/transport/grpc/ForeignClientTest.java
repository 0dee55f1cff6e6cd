package dev.quoin.kv.transport.grpc;

import static dev.quoin.kv.transport.grpc.ForeignClient.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.v1.BatchRequest;
import dev.quoin.kv.transport.grpc.v1.Context;
import dev.quoin.kv.transport.grpc.v1.CountRequest;
import dev.quoin.kv.transport.grpc.v1.CountResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteRequest;
import dev.quoin.kv.transport.grpc.v1.DeleteResponse;
import dev.quoin.kv.transport.grpc.v1.DescribeRequest;
import dev.quoin.kv.transport.grpc.v1.DescribeResponse;
import dev.quoin.kv.transport.grpc.v1.Entry;
import dev.quoin.kv.transport.grpc.v1.GetRequest;
import dev.quoin.kv.transport.grpc.v1.GetResponse;
import dev.quoin.kv.transport.grpc.v1.KeyRange;
import dev.quoin.kv.transport.grpc.v1.ListKeyspacesRequest;
import dev.quoin.kv.transport.grpc.v1.ListKeyspacesResponse;
import dev.quoin.kv.transport.grpc.v1.ManyRequest;
import dev.quoin.kv.transport.grpc.v1.ManyResponse;
import dev.quoin.kv.transport.grpc.v1.OpenSessionRequest;
import dev.quoin.kv.transport.grpc.v1.PingRequest;
import dev.quoin.kv.transport.grpc.v1.PingResponse;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import dev.quoin.kv.transport.grpc.v1.PutResponse;
import dev.quoin.kv.transport.grpc.v1.ScanByPageRequest;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import dev.quoin.kv.transport.grpc.v1.Version;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the service as a client generated from the {@code .proto} sees it. */
@Tag("extended")
final class ForeignClientTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  private Listener listener;
  private ForeignClient client;

  @BeforeEach
  void open() {
    listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
    client = new ForeignClient(listener.endpoint());
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    listener.close();
  }

  private Version put(String key, String value) {
    PutResponse written =
        client.call(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build());
    return written.getVersion();
  }

  private GetResponse get(String key) {
    return client.call(GetRequest.newBuilder().setKey(utf8(key)).build());
  }

  private StatusRuntimeException failure(Message request) {
    return catchThrowableOfType(StatusRuntimeException.class, () -> client.call(request));
  }

  @Test
  void getReturnsTheValueAndVersionOfAPut() {
    Version version = put("user:1", "Alice");
    Entry entry = get("user:1").getEntry();
    assertThat(entry.getKey()).isEqualTo(utf8("user:1"));
    assertThat(entry.getValue()).isEqualTo(utf8("Alice"));
    assertThat(entry.getVersion()).isEqualTo(version);
    assertThat(get("user:2").hasEntry()).isFalse();
    ListKeyspacesResponse names = client.call(ListKeyspacesRequest.getDefaultInstance());
    assertThat(names.getNamesList()).containsExactly("default");
  }

  @Test
  void grpcWriteWithAFailedConditionReturnsANormalResponseInsteadOfAnError() {
    Version first = put("k", "1");
    PutResponse absent =
        client.call(PutRequest.newBuilder().setKey(utf8("k")).setIfAbsent(true).build());
    assertThat(absent.getConditionFailed().getFound()).isEqualTo(first);
    PutResponse right =
        client.call(PutRequest.newBuilder().setKey(utf8("k")).setIfVersion(first).build());
    assertThat(right.hasVersion()).isTrue();
    DeleteResponse wrong =
        client.call(DeleteRequest.newBuilder().setKey(utf8("k")).setIfVersion(first).build());
    assertThat(wrong.getConditionFailed().getFound()).isEqualTo(right.getVersion());
    DeleteResponse missing =
        client.call(DeleteRequest.newBuilder().setKey(utf8("no")).setIfVersion(first).build());
    assertThat(missing.hasConditionFailed()).isTrue();
    assertThat(missing.getConditionFailed().hasFound()).isFalse();
    DeleteResponse gone = client.call(DeleteRequest.newBuilder().setKey(utf8("k")).build());
    assertThat(gone.getDeleted()).isTrue();
    PutResponse unconditional =
        client.call(PutRequest.newBuilder().setKey(utf8("k")).setIfAbsent(false).build());
    assertThat(unconditional.hasVersion()).isTrue();
  }

  @Test
  void scanStreamsPagesAndMarksOnlyTheFinalOneAsLast() {
    for (int i = 0; i < 100; i++) {
      put("user:" + (100 + i), "x".repeat(100));
    }
    put("zebra", "not a user");
    ScanRequest scan =
        ScanRequest.newBuilder()
            .setRange(KeyRange.newBuilder().setPrefix(utf8("user:")))
            .setPageBytes(1_000)
            .build();
    Iterator<ScanResponse> pages = client.stream(scan);
    List<Entry> entries = new ArrayList<>();
    ScanResponse page = ScanResponse.getDefaultInstance();
    int count = 0;
    while (pages.hasNext()) {
      assertThat(page.getLast()).isFalse();
      page = pages.next();
      entries.addAll(page.getEntriesList());
      count++;
    }
    assertThat(page.getLast()).isTrue();
    assertThat(page.getMore()).isFalse();
    assertThat(count).isGreaterThan(5);
    assertThat(entries).hasSize(100);
    assertThat(entries.get(99).getKey()).isEqualTo(utf8("user:199"));
    CountResponse counted =
        client.call(
            CountRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setStart(utf8("user:150")).setEnd(utf8("z")))
                .build());
    assertThat(counted.getCount()).isEqualTo(50);
  }

  @Test
  void multiOperationRequestReturnsOneResultPerOperation() {
    put("a", "1");
    ManyRequest.Builder many = ManyRequest.newBuilder();
    many.addOperationsBuilder().getGetBuilder().setKey(utf8("a"));
    many.addOperationsBuilder().getPutBuilder().setKey(utf8("b")).setValue(utf8("2"));
    many.addOperationsBuilder().getDeleteBuilder().setKey(utf8("none"));
    many.addOperationsBuilder().getGetBuilder().setKeyspace("-wrong").setKey(utf8("a"));
    ManyResponse answer = client.call(many.build());
    assertThat(answer.getResults(0).getGet().getEntry().getValue()).isEqualTo(utf8("1"));
    assertThat(answer.getResults(1).getPut().hasVersion()).isTrue();
    assertThat(answer.getResults(2).getDelete().getDeleted()).isFalse();
    assertThat(answer.getResults(3).getFailure().getCode())
        .isEqualTo(dev.quoin.kv.transport.grpc.v1.ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
    assertThat(answer.getResults(3).getFailure().getOutcome())
        .isEqualTo(dev.quoin.kv.transport.grpc.v1.Outcome.OUTCOME_NOT_APPLIED);
  }

  @Test
  void grpcServerNamesItsStorageEngineOnDescribeAndAnswersAPing() {
    DescribeResponse described = client.call(DescribeRequest.getDefaultInstance());
    assertThat(described.getFacts(0).getName()).isEqualTo("engine");
    PingResponse pong = client.call(PingRequest.getDefaultInstance());
    assertThat(pong).isEqualTo(PingResponse.getDefaultInstance());
  }

  @Test
  void invalidRequestFailsWithAnInvalidArgumentErrorAndAnExplanation() throws Exception {
    assertInvalid(
        BatchRequest.newBuilder().addWrites(BatchRequest.Write.getDefaultInstance()).build(),
        "expected put or delete");
    assertInvalid(
        ManyRequest.newBuilder().addOperations(ManyRequest.Operation.getDefaultInstance()).build(),
        "expected get, put, delete or update");
    assertInvalid(
        CountRequest.newBuilder()
            .setRange(KeyRange.newBuilder().setPrefix(utf8("a")).setEnd(utf8("b")))
            .build(),
        "cannot have both a prefix and a start or end");
    assertInvalid(GetRequest.newBuilder().setConsistencyValue(99).build(), "consistency");
    assertInvalid(OpenSessionRequest.getDefaultInstance(), "session: 0");
    assertInvalid(GetRequest.newBuilder().setKeyspace("").build(), "keyspace");
  }

  private void assertInvalid(Message request, String message) throws Exception {
    StatusRuntimeException failure = failure(request);
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure.getStatus().getDescription()).contains(message);
    assertThat(ForeignClient.errorInfo(failure).getDomain()).isEqualTo("quoin.dev");
    assertThat(ForeignClient.errorInfo(failure).getReason()).isEqualTo("INVALID_ARGUMENT");
    assertThat(ForeignClient.errorInfo(failure).getMetadataMap())
        .containsEntry("outcome", "NOT_APPLIED");
    assertThat(ForeignClient.hasRetryInfo(failure)).isFalse();
  }

  @Test
  void scanWithUnknownConsistencyFailsWithAnInvalidArgumentError() {
    Iterator<ScanResponse> pages =
        client.stream(ScanRequest.newBuilder().setConsistencyValue(99).build());
    StatusRuntimeException failure =
        catchThrowableOfType(StatusRuntimeException.class, pages::hasNext);
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  @Test
  void pagedGrpcScanStopsAfterTheRequestedNumberOfPages() {
    for (int i = 0; i < 100; i++) {
      put("user:" + (100 + i), "x".repeat(100));
    }
    ScanByPageRequest.Builder request =
        ScanByPageRequest.newBuilder().setScan(ScanRequest.newBuilder().setPageBytes(1_000));
    Iterator<ScanResponse> pages = client.stream(request.setPages(2).build());
    for (int page = 0; page < 2; page++) {
      ScanResponse next = pages.next();
      assertThat(next.getMore()).isTrue();
      assertThat(next.getLast()).isFalse();
    }
    assertThat(pages.hasNext()).isFalse();
  }

  @Test
  void pagedGrpcScanRejectsAPageCountOfZero() {
    Iterator<ScanResponse> pages = client.stream(ScanByPageRequest.getDefaultInstance());
    StatusRuntimeException failure =
        catchThrowableOfType(StatusRuntimeException.class, pages::hasNext);
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure).hasMessageContaining("pages > 0");
  }

  @Test
  void overloadErrorHasRetryInfoOnlyIfTheWriteWasNotApplied() throws Exception {
    try (Listener failing =
            GrpcTransport.server()
                .listen(
                    ANY_PORT,
                    (context, request, responder) ->
                        responder.fail(
                            new KvException(
                                ErrorCode.OVERLOADED,
                                Outcome.valueOf(context.principal()),
                                "overloaded")));
        ForeignClient other = new ForeignClient(failing.endpoint())) {
      for (Outcome outcome : Outcome.values()) {
        StatusRuntimeException failure =
            catchThrowableOfType(
                StatusRuntimeException.class,
                () ->
                    other.call(
                        PutRequest.newBuilder()
                            .setContext(Context.newBuilder().setPrincipal(outcome.name()))
                            .build()));
        assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(ForeignClient.errorInfo(failure).getMetadataMap())
            .containsEntry("outcome", outcome.name());
        assertThat(ForeignClient.hasRetryInfo(failure)).isEqualTo(outcome == Outcome.NOT_APPLIED);
      }
    }
  }

  @Test
  void callWithoutDeadlineGetsTheDefaultTimeoutAndKeepsItsTraceParent() throws Exception {
    AtomicReference<RequestContext> seen = new AtomicReference<>();
    GrpcOptions options = GrpcOptions.defaults().defaultTimeout(Duration.ofSeconds(7));
    try (Listener listening =
            GrpcTransport.server(options)
                .listen(
                    ANY_PORT,
                    (context, request, responder) -> {
                      seen.set(context);
                      responder.answer(Response.Done.INSTANCE, true);
                    });
        ForeignClient other = new ForeignClient(listening.endpoint())) {
      Metadata headers = new Metadata();
      headers.put(Contexts.TRACE_PARENT, "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
      PingResponse pong =
          ClientCalls.blockingUnaryCall(
              io.grpc.ClientInterceptors.intercept(
                  other.channel(), MetadataUtils.newAttachHeadersInterceptor(headers)),
              ping(),
              CallOptions.DEFAULT,
              PingRequest.getDefaultInstance());
      assertThat(pong).isNotNull();
      assertThat(seen.get().trace()).startsWith("00-4bf92f35");
      assertThat(seen.get().remainingNanos(Platform.system().clock().nanos()))
          .isBetween(0L, Duration.ofSeconds(7).toNanos());
    }
  }

  @SuppressWarnings("unchecked")
  private static io.grpc.MethodDescriptor<PingRequest, PingResponse> ping() {
    return (io.grpc.MethodDescriptor<PingRequest, PingResponse>)
        RpcMethods.of(new dev.quoin.kv.spi.message.Request.Ping()).method();
  }

  @Test
  void oversizedRequestIsRejectedAndTheChannelStaysUsable() throws Exception {
    try (Listener limited =
            GrpcTransport.server().listen(ANY_PORT.maxFrameBytes(1_000), new StoreNode());
        ForeignClient other = new ForeignClient(limited.endpoint())) {
      StatusRuntimeException failure =
          catchThrowableOfType(
              StatusRuntimeException.class,
              () ->
                  other.call(
                      PutRequest.newBuilder()
                          .setValue(ByteString.copyFrom(new byte[2_000]))
                          .build()));
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(failure).hasMessageContaining("exceeds maximum size 1000");
      GetResponse nothing = other.call(GetRequest.newBuilder().setKey(utf8("k")).build());
      assertThat(nothing.hasEntry()).isFalse();
    }
  }
}
