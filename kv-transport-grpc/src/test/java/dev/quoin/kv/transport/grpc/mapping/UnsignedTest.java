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
import dev.quoin.kv.transport.grpc.MemoryNode;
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

/** Numbers that Java holds as negative ones mean what they are in every other language. */
final class UnsignedTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  /** 2^32 - 1, or 2^64 - 1. */
  private static final int LARGEST = -1;

  private static int entries(Iterator<ScanResponse> pages) {
    int entries = 0;
    while (pages.hasNext()) {
      entries += pages.next().getEntriesCount();
    }
    return entries;
  }

  @Test
  void asMuchAsCanBeSaidIsAllThereIs() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new MemoryNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      for (int i = 0; i < 40; i++) {
        client.call(PutRequest.newBuilder().setKey(utf8("k" + i)).setValue(utf8("v")).build());
      }
      ScanRequest.Builder scan = ScanRequest.newBuilder().setPageBytes(10);
      assertThat(entries(client.stream(scan.clone().setLimit(LARGEST).build()))).isEqualTo(40);
      assertThat(entries(client.stream(scan.clone().setMaxPages(LARGEST).build()))).isEqualTo(40);
      assertThat(entries(client.stream(scan.clone().setPageBytes(LARGEST).build()))).isEqualTo(40);
      assertThat(
              entries(
                  client.stream(
                      ScanByPageRequest.newBuilder().setScan(scan).setPages(LARGEST).build())))
          .isEqualTo(40);
    }
  }

  @Test
  void aVersionComesBackAsItWas() throws Exception {
    dev.quoin.kv.Version largest = new dev.quoin.kv.Version(-1, -1);
    try (Listener listener =
            GrpcTransport.server()
                .listen(
                    ANY_PORT,
                    (context, request, responder) -> {
                      dev.quoin.kv.Version asked =
                          ((Request.Put) request).options().expectedVersion();
                      assertThat(asked)
                          .isEqualTo(largest)
                          .hasToString("18446744073709551615.4294967295");
                      responder.answer(new Response.Written(largest), true);
                    });
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      Version sent = Version.newBuilder().setIndex(LARGEST).setOrdinal(LARGEST).build();
      PutResponse written = client.call(PutRequest.newBuilder().setIfVersion(sent).build());
      assertThat(written.getVersion()).isEqualTo(sent);
    }
  }

  @Test
  void aSequenceThatCannotBeToldFromOthersIsRefused() throws Exception {
    try (Listener listener = GrpcTransport.server().listen(ANY_PORT, new MemoryNode());
        ForeignClient client = new ForeignClient(listener.endpoint())) {
      StatusRuntimeException failure =
          catchThrowableOfType(
              StatusRuntimeException.class,
              () ->
                  client.call(
                      PingRequest.newBuilder()
                          .setContext(Context.newBuilder().setSession(1).setSequence(LARGEST))
                          .build()));
      assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(failure).hasMessageContaining("sequence: 18446744073709551615 (expected: <= ");
    }
  }

  @Test
  void aContextNeverGoesBackBehindZero() {
    RequestContext context =
        Contexts.decode(
            Context.newBuilder().setHops(LARGEST).setMapEpoch(LARGEST).build(), null, 0);
    assertThat(context.hops()).isGreaterThanOrEqualTo(RequestContext.MAX_HOPS);
    assertThat(context.mapEpoch()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void answersAreReadInTheSameWay() {
    assertThat(Responses.count(CountResponse.newBuilder().setCount(LARGEST).build()))
        .isEqualTo(new Response.Counted(Long.MAX_VALUE));
    assertThat(Responses.deleteRange(DeleteRangeResponse.newBuilder().setCount(LARGEST).build()))
        .isEqualTo(new Response.Removed(Long.MAX_VALUE, false));
    ShardMap.Builder map = ShardMap.newBuilder().setEpoch(LARGEST);
    Response read = ClusterMessages.shardMap(GetShardMapResponse.newBuilder().setMap(map).build());
    assertThat(((Response.Mapped) read).map().epoch()).isEqualTo(Long.MAX_VALUE);
    map.addNodesBuilder().setName("n1").addEndpointsBuilder().setHost("::1").setPort(LARGEST);
    assertThatThrownBy(
            () -> ClusterMessages.shardMap(GetShardMapResponse.newBuilder().setMap(map).build()))
        .extracting("code")
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}
