package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The administration API, against nodes with canned responses. */
class ClusterAdminTest {
  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());
  private final Map<String, Listener> listeners = new LinkedHashMap<>();
  private final List<Request> changes = new CopyOnWriteArrayList<>();
  private ShardMap map;
  private KvClient client;

  @BeforeEach
  void start() {
    for (String name : List.of("n1", "n2", "n3")) {
      listeners.put(
          name,
          network
              .server()
              .listen(
                  ListenOptions.at(new Endpoint("localhost", 0)),
                  (context, request, responder) -> answer(name, context, request, responder)));
    }
    Map<String, ShardMap.Node> nodes = new LinkedHashMap<>();
    listeners.forEach((name, listener) ->
        nodes.put(
            name, new ShardMap.Node(name, Map.of(LoopbackTransport.NAME, listener.endpoint()))));
    nodes.put("n4", new ShardMap.Node("n4", Map.of("grpc", new Endpoint("localhost", 1))));
    map = new ShardMap("c", 5, nodes, Map.of(), Map.of());
    client =
        KvClient.builder()
            .transport(network.client())
            .endpoints(listeners.get("n1").endpoint().toString())
            .build();
  }

  @AfterEach
  void stop() {
    client.close();
    listeners.values().forEach(Listener::close);
  }

  private void answer(String name, RequestContext context, Request request, Responder responder) {
    switch (request) {
      case Request.GetShardMap _ -> responder.answer(new Response.Mapped(map), true);
      case Request.ListReplicas _ ->
          responder.answer(new Response.Replicas(List.of(replica(name))), true);
      case Request.Describe _ ->
          responder.answer(new Response.Described(Map.of("node", name)), true);
      default -> {
        assertThat(context.session()).as("the catalog keeps no sessions").isZero();
        changes.add(request);
        responder.answer(Response.Done.INSTANCE, true);
      }
    }
  }

  private static ReplicaStatus replica(String name) {
    return new ReplicaStatus(
        1, "default", ReplicaStatus.Role.FOLLOWER, name, 1, 9, 8, 7, 6, 5, false);
  }

  @Test
  void adminClientListsReplicasPerNodeWithAnEmptyResultForUnreachableNodes() {
    listeners.get("n2").close();
    assertThat(client.admin().map()).isEqualTo(map);
    assertThat(client.admin().replicas())
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "n1", Optional.of(List.of(replica("n1"))),
                "n2", Optional.empty(),
                "n3", Optional.of(List.of(replica("n3"))),
                "n4", Optional.empty()));
    assertThat(client.admin().describe("n3")).isEqualTo(Map.of("node", "n3"));
  }

  @Test
  void describingANodeFailsIfItIsUnknownOrDoesNotSupportTheClientTransport() {
    assertThatThrownBy(() -> client.admin().describe("n4"))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE))
        .hasMessageContaining("n4 has no listener for transport loopback; it listens on [grpc]");
    assertThatThrownBy(() -> client.admin().describe("n5"))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
  }

  @Test
  void adminClientSendsKeyspaceAndNodeRequestsWithoutOpeningASession() {
    client.admin().createKeyspace("users", "", RouteRule.tag());
    client.admin().dropKeyspace("users");
    client.admin().changeNode("n2", Request.NodeChange.DRAIN, true);
    assertThat(new ArrayList<>(changes))
        .containsExactly(
            new Request.CreateKeyspace("users", "", RouteRule.tag()),
            new Request.DropKeyspace("users"),
            new Request.ChangeNode("n2", Request.NodeChange.DRAIN, true));
  }
}
