package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Node;
import dev.quoin.kv.spi.routing.ShardMap.Pool;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.v1.AdministerRequest;
import dev.quoin.kv.transport.grpc.v1.Capacity;
import dev.quoin.kv.transport.grpc.v1.ChangeNodeRequest;
import dev.quoin.kv.transport.grpc.v1.ChangeNodeRequest.Change;
import dev.quoin.kv.transport.grpc.v1.CreateKeyspaceRequest;
import dev.quoin.kv.transport.grpc.v1.CreatePoolRequest;
import dev.quoin.kv.transport.grpc.v1.GetKeyspaceResponse;
import dev.quoin.kv.transport.grpc.v1.GetShardMapResponse;
import dev.quoin.kv.transport.grpc.v1.ListReplicasResponse;
import dev.quoin.kv.transport.grpc.v1.ListReplicasResponse.Replica;
import dev.quoin.kv.transport.grpc.v1.ListReplicasResponse.Role;
import dev.quoin.kv.transport.grpc.v1.RaiseLimitsRequest;
import dev.quoin.kv.transport.grpc.v1.RaiseLimitsResponse;
import dev.quoin.kv.transport.grpc.v1.ShardMap;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts cluster requests and responses to and from protobuf. Throws {@link
 * IllegalArgumentException} for an invalid message.
 */
final class ClusterMessages {
  private ClusterMessages() {}

  static GetShardMapResponse shardMap(Response response) {
    if (response instanceof Response.Done) {
      return GetShardMapResponse.getDefaultInstance();
    }
    return GetShardMapResponse.newBuilder()
        .setMap(map(Responses.expect(Response.Mapped.class, response).map()))
        .build();
  }

  static Response shardMap(GetShardMapResponse response) {
    return response.hasMap() ? new Response.Mapped(map(response.getMap())) : Response.Done.INSTANCE;
  }

  private static ShardMap map(dev.quoin.kv.spi.routing.ShardMap map) {
    ShardMap.Builder sent =
        ShardMap.newBuilder().setClusterId(map.clusterId()).setEpoch(map.epoch());
    for (var node : map.nodes().values()) {
      ShardMap.Node.Builder builder = sent.addNodesBuilder().setName(node.name());
      node.endpoints()
          .forEach((wire, at) ->
              builder.addEndpointsBuilder().setWire(wire).setHost(at.host()).setPort(at.port()));
    }
    for (var pool : map.pools().values()) {
      ShardMap.Pool.Builder builder =
          sent.addPoolsBuilder().setName(pool.name()).setTime(pool.time());
      for (var shard : pool.shards()) {
        ShardMap.Shard.Builder one =
            builder.addShardsBuilder().setGroup(shard.group()).addAllReplicas(shard.replicas());
        if (shard.leader() != null) {
          one.setLeader(shard.leader());
        }
      }
    }
    for (var keyspace : map.keyspaces().values()) {
      ShardMap.Keyspace.Builder added =
          keyspace.rule() instanceof RouteRule.Tuple
              ? sent.addTupleKeyspacesBuilder()
              : sent.addKeyspacesBuilder();
      added
          .setName(keyspace.name())
          .setNumber(keyspace.number())
          .setPool(keyspace.pool())
          .setRoute(keyspace.rule().toString())
          .setKeyLimitBytes(keyspace.keyLimitBytes())
          .setValueLimitBytes(keyspace.valueLimitBytes());
    }
    return sent.build();
  }

  private static dev.quoin.kv.spi.routing.ShardMap map(ShardMap map) {
    return new dev.quoin.kv.spi.routing.ShardMap(
        map.getClusterId(),
        Values.saturated(map.getEpoch()),
        named(map.getNodesList(), ShardMap.Node::getName, ClusterMessages::node),
        named(map.getPoolsList(), ShardMap.Pool::getName, ClusterMessages::pool),
        named(
            Stream.concat(map.getKeyspacesList().stream(), map.getTupleKeyspacesList().stream())
                .toList(),
            ShardMap.Keyspace::getName,
            ClusterMessages::keyspace));
  }

  private static <M, T> Map<String, T> named(
      Collection<M> messages, Function<M, String> name, Function<M, T> value) {
    Map<String, T> all = new LinkedHashMap<>();
    messages.forEach(message -> all.put(name.apply(message), value.apply(message)));
    return all;
  }

  private static Node node(ShardMap.Node node) {
    return new Node(
        node.getName(),
        named(
            node.getEndpointsList(),
            ShardMap.Endpoint::getWire,
            at -> new Endpoint(at.getHost(), Values.saturated(at.getPort()))));
  }

  private static Pool pool(ShardMap.Pool pool) {
    return new Pool(
        pool.getName(),
        pool.getShardsList().stream()
            .map(shard ->
                new Shard(
                    Values.number("group", shard.getGroup()),
                    shard.getReplicasList(),
                    shard.hasLeader() ? shard.getLeader() : null))
            .toList(),
        pool.getTime());
  }

  private static KeyspaceRoute keyspace(ShardMap.Keyspace keyspace) {
    return new KeyspaceRoute(
        keyspace.getName(),
        Values.saturated(keyspace.getNumber()),
        keyspace.getPool(),
        rule(keyspace.getRoute()),
        Values.saturated(keyspace.getKeyLimitBytes()),
        Values.saturated(keyspace.getValueLimitBytes()));
  }

  static Request.CreatePool createPool(CreatePoolRequest request) {
    PoolMode mode;
    try {
      mode = PoolMode.of(request.getMode());
    } catch (KvException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return new Request.CreatePool(
        request.getName(), mode, request.getShards(), request.getEngine(), request.getReplicas());
  }

  static AdministerRequest.Builder administer(Request.Administer request) {
    return AdministerRequest.newBuilder()
        .setAction(AdministerRequest.Action.valueOf("ACTION_" + request.action()))
        .setTarget(request.target())
        .setNumber(request.number());
  }

  static Request.Administer administer(AdministerRequest request) {
    Request.Action[] actions = Request.Action.values();
    int number = request.getActionValue();
    if (number < 1 || number > actions.length) {
      throw new IllegalArgumentException(
          "action: %s (expected: 1 to %s)".formatted(number, actions.length));
    }
    return new Request.Administer(actions[number - 1], request.getTarget(), request.getNumber());
  }

  static Capacity capacity(dev.quoin.kv.Capacity capacity) {
    Capacity.Builder sent = Capacity.newBuilder();
    if (capacity.entries() != Long.MAX_VALUE) {
      sent.setEntries(capacity.entries());
    }
    if (capacity.bytes() != Long.MAX_VALUE) {
      sent.setBytes(capacity.bytes());
    }
    return sent.build();
  }

  static dev.quoin.kv.Capacity capacity(Capacity capacity) {
    return new dev.quoin.kv.Capacity(
        capacity.hasEntries() ? Values.saturated(capacity.getEntries()) : Long.MAX_VALUE,
        capacity.hasBytes() ? Values.saturated(capacity.getBytes()) : Long.MAX_VALUE);
  }

  private static RouteRule rule(String text) {
    try {
      return RouteRule.parse(text);
    } catch (KvException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  static ListReplicasResponse replicas(Response response) {
    ListReplicasResponse.Builder sent = ListReplicasResponse.newBuilder();
    for (ReplicaStatus replica : Responses.expect(Response.Replicas.class, response).replicas()) {
      Replica.Builder one =
          sent.addReplicasBuilder()
              .setGroup(replica.group())
              .setPool(replica.pool())
              .setRole(role(replica.role()))
              .setTerm(replica.term())
              .setLastIndex(replica.lastIndex())
              .setCommitIndex(replica.commitIndex())
              .setAppliedIndex(replica.appliedIndex())
              .setSnapshotIndex(replica.snapshotIndex())
              .setDataBytes(replica.dataBytes())
              .setCatchingUp(replica.catchingUp());
      if (replica.leader() != null) {
        one.setLeader(replica.leader());
      }
    }
    return sent.build();
  }

  static Response replicas(ListReplicasResponse response) {
    return new Response.Replicas(
        response.getReplicasList().stream()
            .map(replica ->
                new ReplicaStatus(
                    Values.number("group", replica.getGroup()),
                    replica.getPool(),
                    role(replica.getRole()),
                    replica.hasLeader() ? replica.getLeader() : null,
                    replica.getTerm(),
                    Values.saturated(replica.getLastIndex()),
                    Values.saturated(replica.getCommitIndex()),
                    Values.saturated(replica.getAppliedIndex()),
                    Values.saturated(replica.getSnapshotIndex()),
                    Values.saturated(replica.getDataBytes()),
                    replica.getCatchingUp()))
            .toList());
  }

  private static Role role(ReplicaStatus.Role role) {
    return switch (role) {
      case LEADER -> Role.ROLE_LEADER;
      case FOLLOWER -> Role.ROLE_FOLLOWER;
      case CANDIDATE -> Role.ROLE_CANDIDATE;
      case LEARNER -> Role.ROLE_LEARNER;
    };
  }

  private static ReplicaStatus.Role role(Role role) {
    return switch (role) {
      case ROLE_LEADER -> ReplicaStatus.Role.LEADER;
      case ROLE_FOLLOWER -> ReplicaStatus.Role.FOLLOWER;
      case ROLE_CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
      case ROLE_LEARNER -> ReplicaStatus.Role.LEARNER;
      case ROLE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "unknown replica role; expected a value defined in kv.proto");
    };
  }

  static GetKeyspaceResponse definition(Response response) {
    Response.Defined defined = Responses.expect(Response.Defined.class, response);
    return GetKeyspaceResponse.newBuilder()
        .setNumber(defined.number())
        .setRoute(defined.rule().toString())
        .build();
  }

  static Response definition(GetKeyspaceResponse response) {
    return new Response.Defined(Values.saturated(response.getNumber()), rule(response.getRoute()));
  }

  static RaiseLimitsRequest.Builder raiseLimits(Request.RaiseLimits request) {
    return RaiseLimitsRequest.newBuilder()
        .setName(request.name())
        .setKeyBytes(request.keyBytes())
        .setValueBytes(request.valueBytes());
  }

  static Request.RaiseLimits raiseLimits(RaiseLimitsRequest request) {
    return new Request.RaiseLimits(
        request.getName(),
        Values.saturated(request.getKeyBytes()),
        Values.saturated(request.getValueBytes()));
  }

  static RaiseLimitsResponse limits(Response response) {
    SizeLimits limits = Responses.expect(Response.Limited.class, response).limits();
    return RaiseLimitsResponse.newBuilder()
        .setKeyBytes(limits.keyBytes())
        .setValueBytes(limits.valueBytes())
        .build();
  }

  static Response limits(RaiseLimitsResponse response) {
    return new Response.Limited(
        new SizeLimits(
            Values.saturated(response.getKeyBytes()), Values.saturated(response.getValueBytes())));
  }

  static CreateKeyspaceRequest.Builder createKeyspace(Request.CreateKeyspace request) {
    return CreateKeyspaceRequest.newBuilder()
        .setName(request.name())
        .setPool(request.pool())
        .setRoute(request.rule().toString());
  }

  static Request.CreateKeyspace createKeyspace(CreateKeyspaceRequest request) {
    String route = request.getRoute();
    return new Request.CreateKeyspace(
        request.getName(), request.getPool(), route.isEmpty() ? RouteRule.tag() : rule(route));
  }

  static ChangeNodeRequest.Builder changeNode(Request.ChangeNode request) {
    return ChangeNodeRequest.newBuilder()
        .setNode(request.node())
        .setForce(request.force())
        .setChange(
            switch (request.change()) {
              case ADD -> Change.CHANGE_ADD;
              case DRAIN -> Change.CHANGE_DRAIN;
              case REMOVE -> Change.CHANGE_REMOVE;
            });
  }

  static Request.ChangeNode changeNode(ChangeNodeRequest request) {
    Request.NodeChange change =
        switch (request.getChange()) {
          case CHANGE_ADD -> Request.NodeChange.ADD;
          case CHANGE_DRAIN -> Request.NodeChange.DRAIN;
          case CHANGE_REMOVE -> Request.NodeChange.REMOVE;
          case CHANGE_UNSPECIFIED, UNRECOGNIZED ->
              throw new IllegalArgumentException(
                  "the node change is missing or unknown; expected add, drain or remove");
        };
    return new Request.ChangeNode(request.getNode(), change, request.getForce());
  }
}
