package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.TransactRequest;
import dev.quoin.kv.transport.grpc.v1.TransactRequest.CounterBetween;
import dev.quoin.kv.transport.grpc.v1.TransactRequest.RangeUnchanged;
import dev.quoin.kv.transport.grpc.v1.TransactRequest.Unchanged;
import dev.quoin.kv.transport.grpc.v1.TransactResponse;

/** Converts transaction requests and responses to and from protobuf. */
final class Transactions {
  private Transactions() {}

  static TransactRequest.Builder transact(Request.Transact request) {
    TransactRequest.Builder sent = TransactRequest.newBuilder();
    request.checks().forEach(check -> sent.addChecks(check(check)));
    request.then().forEach(part -> sent.addThen(Requests.operation(part)));
    request.otherwise().forEach(part -> sent.addOtherwise(Requests.operation(part)));
    return sent;
  }

  static Request.Transact transact(TransactRequest request) {
    return new Request.Transact(
        request.getChecksList().stream().map(Transactions::check).toList(),
        request.getThenList().stream().map(Requests::operation).toList(),
        request.getOtherwiseList().stream().map(Requests::operation).toList());
  }

  private static TransactRequest.Check check(Check check) {
    TransactRequest.Check.Builder sent = TransactRequest.Check.newBuilder();
    if (check instanceof Check.Unchanged one) {
      Unchanged.Builder unchanged =
          Requests.in(one.keyspace(), Unchanged.newBuilder(), Unchanged.Builder::setKeyspace)
              .setKey(Values.bytes(one.key()));
      if (one.version() != null) {
        unchanged.setVersion(Values.version(one.version()));
      }
      sent.setUnchanged(unchanged);
    } else if (check instanceof Check.RangeUnchanged several) {
      sent.setRangeUnchanged(
          Requests.in(
                  several.keyspace(),
                  RangeUnchanged.newBuilder(),
                  RangeUnchanged.Builder::setKeyspace)
              .setRange(Values.range(several.range()))
              .setCount(several.count())
              .setDigest(several.digest()));
    } else if (check instanceof Check.CounterBetween counter) {
      sent.setCounterBetween(
          Requests.in(
                  counter.keyspace(),
                  CounterBetween.newBuilder(),
                  CounterBetween.Builder::setKeyspace)
              .setKey(Values.bytes(counter.key()))
              .setMin(counter.min())
              .setMax(counter.max()));
    }
    return sent.build();
  }

  private static Check check(TransactRequest.Check check) {
    return switch (check.getCheckCase()) {
      case UNCHANGED -> {
        Unchanged one = check.getUnchanged();
        yield new Check.Unchanged(
            Requests.keyspace(one.hasKeyspace(), one.getKeyspace()),
            Values.bytes(one.getKey()),
            one.hasVersion() ? Values.version(one.getVersion()) : null);
      }
      case RANGE_UNCHANGED -> {
        RangeUnchanged several = check.getRangeUnchanged();
        yield new Check.RangeUnchanged(
            Requests.keyspace(several.hasKeyspace(), several.getKeyspace()),
            Values.range(several.getRange()),
            Values.number("count", several.getCount()),
            several.getDigest());
      }
      case COUNTER_BETWEEN -> {
        CounterBetween counter = check.getCounterBetween();
        yield new Check.CounterBetween(
            Requests.keyspace(counter.hasKeyspace(), counter.getKeyspace()),
            Values.bytes(counter.getKey()),
            counter.hasMin() ? counter.getMin() : Long.MIN_VALUE,
            counter.hasMax() ? counter.getMax() : Long.MAX_VALUE);
      }
      case CHECK_NOT_SET ->
          throw new IllegalArgumentException(
              "a check is empty; expected unchanged, range_unchanged or counter_between");
    };
  }

  static TransactResponse transact(Response response) {
    Response.Transacted transacted = Responses.expect(Response.Transacted.class, response);
    TransactResponse.Builder sent = TransactResponse.newBuilder();
    if (transacted.failedCheck() != Response.Transacted.SUCCEEDED) {
      sent.setFailedCheck(transacted.failedCheck());
    }
    transacted.responses().forEach(part -> sent.addResults(result(part)));
    return sent.build();
  }

  static Response transact(TransactResponse response) {
    return new Response.Transacted(
        response.hasFailedCheck()
            ? Values.saturated(response.getFailedCheck())
            : Response.Transacted.SUCCEEDED,
        response.getResultsList().stream().map(Transactions::result).toList());
  }

  private static TransactResponse.Result.Builder result(Response part) {
    TransactResponse.Result.Builder sent = TransactResponse.Result.newBuilder();
    if (part instanceof Response.Found) {
      return sent.setGet(Responses.get(part));
    } else if (part instanceof Response.Counted counted) {
      return sent.setDeleted(counted.count() > 0);
    } else if (part instanceof Response.Updated updated) {
      return sent.setNumber(updated.number());
    }
    Responses.expect(Response.Done.class, part);
    return sent.setPut(true);
  }

  private static Response result(TransactResponse.Result result) {
    return switch (result.getResultCase()) {
      case GET -> Responses.get(result.getGet());
      case PUT -> Response.Done.INSTANCE;
      case DELETED -> new Response.Counted(result.getDeleted() ? 1 : 0);
      case NUMBER -> new Response.Updated(null, result.getNumber());
      case RESULT_NOT_SET -> throw Responses.missingResult("transaction operation");
    };
  }
}
