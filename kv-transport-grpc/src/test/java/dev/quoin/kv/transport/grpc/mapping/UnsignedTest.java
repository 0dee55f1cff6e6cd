package dev.quoin.kv.transport.grpc.mapping;

import static dev.quoin.kv.transport.grpc.ForeignClient.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.StoreNode;
import dev.quoin.kv.transport.grpc.v1.Context;
import dev.quoin.kv.transport.grpc.v1.CountResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteRangeResponse;
import dev.quoin.kv.transport.grpc.v1.GetShardMapResponse;
import dev.quoin.kv.transport.grpc.v1.PingRequest;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import dev.quoin.kv.transport.grpc.v1.PutResponse;
import dev.quoin.kv.transport.grpc.v1.ScanByPageRequest;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import dev.quoin.kv.transport.grpc.v1.ShardMap;
import dev.quoin.kv.transport.grpc.v1.Version;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import org.junit.jupiter.api.Test;

/** Tests unsigned protobuf values that Java represents as negative numbers. */
final class UnsignedTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  /** 2^32 - 1, or 2^64 - 1. */
  private static final int MAX_UNSIGNED = -1;

  private static int entries(Iterator<ScanResponse> pages) {
    int entries = 0;
    while (pages.hasNext()) {
      entries += pages.next().getEntriesCount();
    }
    return entries;
  }

  @Test
  void grpcScanReturnsAllEntriesWhenItsLimitsAreTheLargestUnsignedValue() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      for (int i = 0; i < 40; i++) {
        client.call(PutRequest.newBuilder().setKey(utf8("k" + i)).setValue(utf8("v")).build());
      }
      ScanRequest.Builder scan = ScanRequest.newBuilder().setPageBytes(10);
      assertThat(entries(client.stream(scan.clone().setLimit(MAX_UNSIGNED).build()))).isEqualTo(40);
      assertThat(entries(client.stream(scan.clone().setMaxPages(MAX_UNSIGNED).build())))
          .isEqualTo(40);
      assertThat(entries(client.stream(scan.clone().setPageBytes(MAX_UNSIGNED).build())))
          .isEqualTo(40);
      assertThat(
              entries(
                  client.stream(
                      ScanByPageRequest.newBuilder().setScan(scan).setPages(MAX_UNSIGNED).build())))
          .isEqualTo(40);
    }
  }

  @Test
  void maximumUnsignedVersionRoundTrips() throws Exception {
    dev.quoin.kv.Version largest = new dev.quoin.kv.Version(-1, -1);
    try (Listener listener =
            GrpcTransport.server()
                .listen(
                    ANY_PORT,
                    (context, request, responder) -> {
                      dev.quoin.kv.Version expected =
                          ((Request.Put) request).options().expectedVersion();
                      assertThat(expected)
                          .isEqualTo(largest)
                          .hasToString("18446744073709551615.4294967295");
                      responder.answer(new Response.Written(largest), true);
                    });
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Version sent = Version.newBuilder().setIndex(MAX_UNSIGNED).setOrdinal(MAX_UNSIGNED).build();
      PutResponse written = client.call(PutRequest.newBuilder().setIfVersion(sent).build());
      assertThat(written.getVersion()).isEqualTo(sent);
    }
  }

  @Test
  void requestWithASequenceNumberAboveLongMaxValueIsRejected() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      StatusRuntimeException failure =
          catchThrowableOfType(
              StatusRuntimeException.class,
              () ->
                  client.call(
                      PingRequest.newBuilder()
                          .setContext(Context.newBuilder().setSession(1).setSequence(MAX_UNSIGNED))
                          .build()));
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(failure).hasMessageContaining("sequence: 18446744073709551615 (expected: <= ");
    }
  }

  @Test
  void largestUnsignedValuesInAGrpcRequestContextDoNotDecodeAsNegative() {
    RequestContext context =
        Contexts.decode(
            Context.newBuilder().setHops(MAX_UNSIGNED).setMapEpoch(MAX_UNSIGNED).build(), null, 0);
    assertThat(context.hops()).isGreaterThanOrEqualTo(RequestContext.MAX_HOPS);
    assertThat(context.mapEpoch()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void grpcDecoderClampsOversizedUnsignedCountsButRejectsAnOversizedPort() {
    assertThat(Responses.count(CountResponse.newBuilder().setCount(MAX_UNSIGNED).build()))
        .isEqualTo(new Response.Counted(Long.MAX_VALUE));
    assertThat(
            Responses.deleteRange(DeleteRangeResponse.newBuilder().setCount(MAX_UNSIGNED).build()))
        .isEqualTo(new Response.Removed(Long.MAX_VALUE, false));
    ShardMap.Builder map = ShardMap.newBuilder().setEpoch(MAX_UNSIGNED);
    Response read = ClusterMessages.shardMap(GetShardMapResponse.newBuilder().setMap(map).build());
    assertThat(((Response.Mapped) read).map().epoch()).isEqualTo(Long.MAX_VALUE);
    map.addNodesBuilder().setName("n1").addEndpointsBuilder().setHost("::1").setPort(MAX_UNSIGNED);
    assertThatThrownBy(
            () -> ClusterMessages.shardMap(GetShardMapResponse.newBuilder().setMap(map).build()))
        .extracting("code")
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}
