package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts between the transactions of the API and their protocol messages. */
public final class TransactionMessages {
  private TransactionMessages() {}

  /** Converts a request, which must have a comparison or an operation, to its protocol message. */
  public static Request.Transact message(TransactionRequest request) {
    List<Check> checks = new ArrayList<>();
    for (TransactionRequest.Comparison each : request.comparisons()) {
      checks.add(new Check.Unchanged(each.keyspace(), each.key(), each.version()));
    }
    return new Request.Transact(checks, parts(request.operations()), parts(request.alternative()));
  }

  /** Converts a node's response to the result that the API returns. */
  public static TransactionResult result(Response.Transacted done) {
    List<Optional<Entry>> entries = new ArrayList<>();
    List<OptionalLong> counters = new ArrayList<>();
    for (Response response : done.responses()) {
      entries.add(
          response instanceof Response.Found found
              ? Optional.ofNullable(found.entry())
              : Optional.empty());
      counters.add(
          response instanceof Response.Updated updated
              ? OptionalLong.of(updated.number())
              : OptionalLong.empty());
    }
    return new TransactionResult(
        done.failedCheck() == Response.Transacted.SUCCEEDED, entries, counters);
  }

  private static List<Request> parts(List<TransactionRequest.Operation> operations) {
    return operations.stream().map(TransactionMessages::part).toList();
  }

  private static Request part(TransactionRequest.Operation operation) {
    return switch (operation) {
      case TransactionRequest.Put put -> put(put.keyspace(), put.key(), put.value(), put.expiry());
      case TransactionRequest.Delete delete ->
          new Request.Delete(delete.keyspace(), delete.key(), DeleteOptions.ALWAYS);
      case TransactionRequest.Increment increment ->
          new Request.Update(
              increment.keyspace(), increment.key(), new Edit.Increment(increment.delta()));
      case TransactionRequest.Get get ->
          new Request.Get(get.keyspace(), get.key(), ReadOptions.DEFAULT);
    };
  }

  static Request put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    return new Request.Put(keyspace, key, value, PutOptions.ALWAYS.expires(expiry));
  }
}
