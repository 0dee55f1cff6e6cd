package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.BatchResponse;
import dev.quoin.kv.transport.grpc.v1.ConditionFailed;
import dev.quoin.kv.transport.grpc.v1.CountResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteRangeResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteResponse;
import dev.quoin.kv.transport.grpc.v1.DescribeResponse;
import dev.quoin.kv.transport.grpc.v1.Failure;
import dev.quoin.kv.transport.grpc.v1.GetAllResponse;
import dev.quoin.kv.transport.grpc.v1.GetResponse;
import dev.quoin.kv.transport.grpc.v1.ListKeyspacesResponse;
import dev.quoin.kv.transport.grpc.v1.ManyResponse;
import dev.quoin.kv.transport.grpc.v1.PutResponse;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import dev.quoin.kv.transport.grpc.v1.UpdateResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts responses to and from protobuf. Throws {@link IllegalArgumentException} if a response
 * does not match its request, which indicates a bug in the code that produced it.
 */
final class Responses {
  private Responses() {}

  static GetResponse get(Response response) {
    Response.Found found = expect(Response.Found.class, response);
    return found.entry() == null
        ? GetResponse.getDefaultInstance()
        : GetResponse.newBuilder().setEntry(Values.entry(found.entry())).build();
  }

  static Response get(GetResponse response) {
    return response.hasEntry()
        ? new Response.Found(Values.entry(response.getEntry()))
        : Response.Found.NOTHING;
  }

  static GetAllResponse getAll(Response response) {
    return GetAllResponse.newBuilder()
        .addAllEntries(Values.encodeEntries(expect(Response.Entries.class, response).entries()))
        .build();
  }

  static Response getAll(GetAllResponse response) {
    return new Response.Entries(Values.entries(response.getEntriesList()));
  }

  static PutResponse put(Response response) {
    return response instanceof Response.ConditionFailed failed
        ? PutResponse.newBuilder().setConditionFailed(conditionFailed(failed)).build()
        : PutResponse.newBuilder()
            .setVersion(Values.version(expect(Response.Written.class, response).version()))
            .build();
  }

  static Response put(PutResponse response) {
    return switch (response.getResultCase()) {
      case VERSION -> new Response.Written(Values.version(response.getVersion()));
      case CONDITION_FAILED -> conditionFailed(response.getConditionFailed());
      case RESULT_NOT_SET -> throw missingResult("put");
    };
  }

  static DeleteResponse delete(Response response) {
    if (response instanceof Response.ConditionFailed failed) {
      return DeleteResponse.newBuilder().setConditionFailed(conditionFailed(failed)).build();
    }
    long count = expect(Response.Counted.class, response).count();
    if (count != 0 && count != 1) {
      throw new IllegalArgumentException(
          "number of entries removed by a delete: " + count + " (expected: 0 or 1)");
    }
    return DeleteResponse.newBuilder().setDeleted(count == 1).build();
  }

  static Response delete(DeleteResponse response) {
    return switch (response.getResultCase()) {
      case DELETED -> new Response.Counted(response.getDeleted() ? 1 : 0);
      case CONDITION_FAILED -> conditionFailed(response.getConditionFailed());
      case RESULT_NOT_SET -> throw missingResult("delete");
    };
  }

  static DeleteRangeResponse deleteRange(Response response) {
    Response.Removed removed = expect(Response.Removed.class, response);
    return DeleteRangeResponse.newBuilder()
        .setCount(removed.count())
        .setMore(removed.more())
        .build();
  }

  static Response deleteRange(DeleteRangeResponse response) {
    return new Response.Removed(Values.saturated(response.getCount()), response.getMore());
  }

  static BatchResponse batch(Response response) {
    if (response instanceof Response.ConditionFailed failed) {
      return BatchResponse.newBuilder().setSuperseded(conditionFailed(failed)).build();
    }
    return BatchResponse.newBuilder()
        .setVersion(Values.version(expect(Response.Written.class, response).version()))
        .build();
  }

  static Response batch(BatchResponse response) {
    return response.hasSuperseded()
        ? conditionFailed(response.getSuperseded())
        : new Response.Written(Values.version(response.getVersion()));
  }

  static ScanResponse scan(Response response, boolean last) {
    Response.Page page = expect(Response.Page.class, response);
    return ScanResponse.newBuilder()
        .addAllEntries(Values.encodeEntries(page.entries()))
        .setMore(page.more())
        .setLast(last)
        .build();
  }

  static Response scan(ScanResponse response) {
    return new Response.Page(Values.entries(response.getEntriesList()), response.getMore());
  }

  static CountResponse count(Response response) {
    Response.Counted counted = expect(Response.Counted.class, response);
    return CountResponse.newBuilder().setCount(counted.count()).setBytes(counted.bytes()).build();
  }

  static Response count(CountResponse response) {
    return new Response.Counted(
        Values.saturated(response.getCount()), Values.saturated(response.getBytes()));
  }

  /** Needs the request, because a failed condition can belong to either a put or a delete. */
  static ManyResponse many(List<Request> requests, Response response) {
    List<Response> parts = expect(Response.Many.class, response).responses();

    if (parts.size() != requests.size()) {
      throw new IllegalArgumentException(
          "responses: " + parts.size() + " (expected: " + requests.size() + ", one per request)");
    }
    ManyResponse.Builder sent = ManyResponse.newBuilder();
    for (int i = 0; i < parts.size(); i++) {
      Response part = parts.get(i);
      ManyResponse.Result.Builder result = sent.addResultsBuilder();
      if (part instanceof Response.Failed failed) {
        result.setFailure(failure(failed));
        continue;
      }
      switch (requests.get(i).type()) {
        case GET ->
            result.setGet(
                AnswerContexts.encode(part, GetResponse.getDefaultInstance(), Responses::get));
        case PUT ->
            result.setPut(
                AnswerContexts.encode(part, PutResponse.getDefaultInstance(), Responses::put));
        case UPDATE ->
            result.setUpdate(
                AnswerContexts.encode(part, UpdateResponse.getDefaultInstance(), Updates::update));
        default ->
            result.setDelete(
                AnswerContexts.encode(
                    part, DeleteResponse.getDefaultInstance(), Responses::delete));
      }
    }
    return sent.build();
  }

  static Response many(ManyResponse response) {
    List<Response> parts = new ArrayList<>(response.getResultsCount());
    for (ManyResponse.Result result : response.getResultsList()) {
      parts.add(
          switch (result.getResultCase()) {
            case GET -> AnswerContexts.decode(result.getGet(), Responses::get);
            case PUT -> AnswerContexts.decode(result.getPut(), Responses::put);
            case DELETE -> AnswerContexts.decode(result.getDelete(), Responses::delete);
            case UPDATE -> AnswerContexts.decode(result.getUpdate(), Updates::update);
            case FAILURE -> failure(result.getFailure());
            case RESULT_NOT_SET -> throw missingResult("operation");
          });
    }
    return new Response.Many(parts);
  }

  static ListKeyspacesResponse listKeyspaces(Response response) {
    return ListKeyspacesResponse.newBuilder()
        .addAllNames(expect(Response.Names.class, response).names())
        .build();
  }

  static Response listKeyspaces(ListKeyspacesResponse response) {
    return new Response.Names(response.getNamesList());
  }

  static DescribeResponse describe(Response response) {
    DescribeResponse.Builder sent = DescribeResponse.newBuilder();
    Response.Described described = expect(Response.Described.class, response);
    described
        .facts()
        .forEach((name, value) -> sent.addFactsBuilder().setName(name).setValue(value));
    MemberStatus status = described.status();
    if (status != null) {
      sent.getStatusBuilder()
          .setEpoch(status.epoch())
          .setFeatureLevel(status.featureLevel())
          .setClusterFeatureLevel(status.clusterFeatureLevel())
          .putAllRegisteredLevels(status.registeredLevels())
          .addAllStopObstacles(status.stopObstacles())
          .addAllStoppedNodes(status.stoppedNodes())
          .addAllUnreachableNodes(status.unreachableNodes());
    }
    return sent.build();
  }

  static Response describe(DescribeResponse response) {
    Map<String, String> facts = new LinkedHashMap<>();
    response.getFactsList().forEach(fact -> facts.put(fact.getName(), fact.getValue()));
    var status = response.getStatus();
    return new Response.Described(
        facts,
        response.hasStatus()
            ? new MemberStatus(
                status.getEpoch(),
                status.getFeatureLevel(),
                status.getClusterFeatureLevel(),
                status.getRegisteredLevelsMap(),
                status.getStopObstaclesList(),
                status.getStoppedNodesList(),
                status.getUnreachableNodesList())
            : null);
  }

  /** Checks that {@code response} is {@code Done} and returns {@code answer}. */
  static <A> A done(Response response, A answer) {
    expect(Response.Done.class, response);
    return answer;
  }

  private static ConditionFailed conditionFailed(Response.ConditionFailed failed) {
    return failed.found() == null
        ? ConditionFailed.getDefaultInstance()
        : ConditionFailed.newBuilder().setFound(Values.version(failed.found())).build();
  }

  private static Response conditionFailed(ConditionFailed failed) {
    dev.quoin.kv.@Nullable Version found =
        failed.hasFound() ? Values.version(failed.getFound()) : null;
    return new Response.ConditionFailed(found);
  }

  static Failure failure(Response.Failed failed) {
    return Failure.newBuilder()
        .setCodeValue(failed.code().number())
        .setOutcome(outcome(failed.outcome()))
        .setMessage(failed.message())
        .build();
  }

  private static dev.quoin.kv.transport.grpc.v1.Outcome outcome(Outcome outcome) {
    return switch (outcome) {
      case NOT_APPLIED -> dev.quoin.kv.transport.grpc.v1.Outcome.OUTCOME_NOT_APPLIED;
      case IN_DOUBT -> dev.quoin.kv.transport.grpc.v1.Outcome.OUTCOME_IN_DOUBT;
      case PARTIAL -> dev.quoin.kv.transport.grpc.v1.Outcome.OUTCOME_PARTIAL;
    };
  }

  static Response.Failed failure(Failure failure) {
    ErrorCode code = ErrorCode.INTERNAL;
    for (ErrorCode known : ErrorCode.values()) {
      if (known.number() == failure.getCodeValue()) {
        code = known;
      }
    }
    Outcome outcome =
        switch (failure.getOutcome()) {
          case OUTCOME_NOT_APPLIED -> Outcome.NOT_APPLIED;
          case OUTCOME_PARTIAL -> Outcome.PARTIAL;
          case OUTCOME_IN_DOUBT, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> Outcome.IN_DOUBT;
        };
    return new Response.Failed(code, outcome, failure.getMessage());
  }

  /** Casts a response to {@code type}, or throws {@link IllegalArgumentException}. */
  static <R extends Response> R expect(Class<R> type, Response response) {
    if (type.isInstance(response)) {
      return type.cast(response);
    }
    throw new IllegalArgumentException(
        "expected a %s response but got %s"
            .formatted(type.getSimpleName(), response.getClass().getSimpleName()));
  }

  static IllegalArgumentException missingResult(String what) {
    return new IllegalArgumentException("the response to the " + what + " has no result");
  }
}
