package dev.quoin.kv.transport.grpc.mapping;

import static dev.quoin.kv.transport.grpc.mapping.RpcMethods.encoder;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.AdministerRequest;
import dev.quoin.kv.transport.grpc.v1.AdministerResponse;
import dev.quoin.kv.transport.grpc.v1.ChangeNodeRequest;
import dev.quoin.kv.transport.grpc.v1.ChangeNodeResponse;
import dev.quoin.kv.transport.grpc.v1.CreateKeyspaceRequest;
import dev.quoin.kv.transport.grpc.v1.CreateKeyspaceResponse;
import dev.quoin.kv.transport.grpc.v1.CreatePoolRequest;
import dev.quoin.kv.transport.grpc.v1.CreatePoolResponse;
import dev.quoin.kv.transport.grpc.v1.DropKeyspaceRequest;
import dev.quoin.kv.transport.grpc.v1.DropKeyspaceResponse;
import dev.quoin.kv.transport.grpc.v1.FinishUpgradeRequest;
import dev.quoin.kv.transport.grpc.v1.FinishUpgradeResponse;
import dev.quoin.kv.transport.grpc.v1.GetCapacityRequest;
import dev.quoin.kv.transport.grpc.v1.GetCapacityResponse;
import dev.quoin.kv.transport.grpc.v1.GetKeyspaceRequest;
import dev.quoin.kv.transport.grpc.v1.GetKeyspaceResponse;
import dev.quoin.kv.transport.grpc.v1.GetShardMapRequest;
import dev.quoin.kv.transport.grpc.v1.GetShardMapResponse;
import dev.quoin.kv.transport.grpc.v1.ListReplicasRequest;
import dev.quoin.kv.transport.grpc.v1.ListReplicasResponse;
import dev.quoin.kv.transport.grpc.v1.RaiseLimitsRequest;
import dev.quoin.kv.transport.grpc.v1.RaiseLimitsResponse;
import dev.quoin.kv.transport.grpc.v1.SetCapacityRequest;
import dev.quoin.kv.transport.grpc.v1.SetCapacityResponse;
import java.util.List;

/** The RPC methods that inspect and administer a cluster. */
final class ClusterMethods {
  /** In the order of kv.proto. */
  static final List<RpcMethod<?, ?, ?>> ALL =
      List.of(
          RpcMethods.unary(
              Request.GetShardMap.class,
              GetShardMapRequest.getDefaultInstance(),
              GetShardMapResponse.getDefaultInstance(),
              encoder(
                  request -> GetShardMapRequest.newBuilder().setEpoch(request.epoch()),
                  GetShardMapRequest.Builder::setContext),
              message -> new Request.GetShardMap(Values.saturated(message.getEpoch())),
              GetShardMapRequest::getContext,
              ClusterMessages::shardMap,
              ClusterMessages::shardMap),
          RpcMethods.unary(
              Request.ListReplicas.class,
              ListReplicasRequest.getDefaultInstance(),
              ListReplicasResponse.getDefaultInstance(),
              encoder(
                  request -> ListReplicasRequest.newBuilder(),
                  ListReplicasRequest.Builder::setContext),
              message -> new Request.ListReplicas(),
              ListReplicasRequest::getContext,
              ClusterMessages::replicas,
              ClusterMessages::replicas),
          RpcMethods.unary(
              Request.CreateKeyspace.class,
              CreateKeyspaceRequest.getDefaultInstance(),
              CreateKeyspaceResponse.getDefaultInstance(),
              encoder(ClusterMessages::createKeyspace, CreateKeyspaceRequest.Builder::setContext),
              ClusterMessages::createKeyspace,
              CreateKeyspaceRequest::getContext,
              response -> Responses.done(response, CreateKeyspaceResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.CreatePool.class,
              CreatePoolRequest.getDefaultInstance(),
              CreatePoolResponse.getDefaultInstance(),
              encoder(
                  request ->
                      CreatePoolRequest.newBuilder()
                          .setName(request.name())
                          .setMode(request.mode().toString())
                          .setShards(request.shards())
                          .setEngine(request.engine())
                          .setReplicas(request.replicas()),
                  CreatePoolRequest.Builder::setContext),
              ClusterMessages::createPool,
              CreatePoolRequest::getContext,
              response -> Responses.done(response, CreatePoolResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.DropKeyspace.class,
              DropKeyspaceRequest.getDefaultInstance(),
              DropKeyspaceResponse.getDefaultInstance(),
              encoder(
                  request ->
                      DropKeyspaceRequest.newBuilder()
                          .setName(request.name())
                          .setNumber(request.number()),
                  DropKeyspaceRequest.Builder::setContext),
              message ->
                  new Request.DropKeyspace(
                      message.getName(), Values.saturated(message.getNumber())),
              DropKeyspaceRequest::getContext,
              response -> Responses.done(response, DropKeyspaceResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.ChangeNode.class,
              ChangeNodeRequest.getDefaultInstance(),
              ChangeNodeResponse.getDefaultInstance(),
              encoder(ClusterMessages::changeNode, ChangeNodeRequest.Builder::setContext),
              ClusterMessages::changeNode,
              ChangeNodeRequest::getContext,
              response -> Responses.done(response, ChangeNodeResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.FinishUpgrade.class,
              FinishUpgradeRequest.getDefaultInstance(),
              FinishUpgradeResponse.getDefaultInstance(),
              encoder(
                  request -> FinishUpgradeRequest.newBuilder(),
                  FinishUpgradeRequest.Builder::setContext),
              message -> new Request.FinishUpgrade(),
              FinishUpgradeRequest::getContext,
              response -> Responses.done(response, FinishUpgradeResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.Administer.class,
              AdministerRequest.getDefaultInstance(),
              AdministerResponse.getDefaultInstance(),
              encoder(ClusterMessages::administer, AdministerRequest.Builder::setContext),
              ClusterMessages::administer,
              AdministerRequest::getContext,
              response -> Responses.done(response, AdministerResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.GetKeyspace.class,
              GetKeyspaceRequest.getDefaultInstance(),
              GetKeyspaceResponse.getDefaultInstance(),
              encoder(
                  request -> GetKeyspaceRequest.newBuilder().setName(request.name()),
                  GetKeyspaceRequest.Builder::setContext),
              message -> new Request.GetKeyspace(message.getName()),
              GetKeyspaceRequest::getContext,
              ClusterMessages::definition,
              ClusterMessages::definition),
          RpcMethods.unary(
              Request.GetCapacity.class,
              GetCapacityRequest.getDefaultInstance(),
              GetCapacityResponse.getDefaultInstance(),
              encoder(
                  request -> GetCapacityRequest.newBuilder().setName(request.name()),
                  GetCapacityRequest.Builder::setContext),
              message -> new Request.GetCapacity(message.getName()),
              GetCapacityRequest::getContext,
              response ->
                  GetCapacityResponse.newBuilder()
                      .setCapacity(
                          ClusterMessages.capacity(
                              Responses.expect(Response.Bounded.class, response).capacity()))
                      .build(),
              message -> new Response.Bounded(ClusterMessages.capacity(message.getCapacity()))),
          RpcMethods.unary(
              Request.SetCapacity.class,
              SetCapacityRequest.getDefaultInstance(),
              SetCapacityResponse.getDefaultInstance(),
              encoder(
                  request ->
                      SetCapacityRequest.newBuilder()
                          .setName(request.name())
                          .setCapacity(ClusterMessages.capacity(request.capacity())),
                  SetCapacityRequest.Builder::setContext),
              message ->
                  new Request.SetCapacity(
                      message.getName(), ClusterMessages.capacity(message.getCapacity())),
              SetCapacityRequest::getContext,
              response -> Responses.done(response, SetCapacityResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          RpcMethods.unary(
              Request.RaiseLimits.class,
              RaiseLimitsRequest.getDefaultInstance(),
              RaiseLimitsResponse.getDefaultInstance(),
              encoder(ClusterMessages::raiseLimits, RaiseLimitsRequest.Builder::setContext),
              ClusterMessages::raiseLimits,
              RaiseLimitsRequest::getContext,
              ClusterMessages::limits,
              ClusterMessages::limits));

  private ClusterMethods() {}
}
