package dev.quoin.kv.http;

import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.netty.json.JsonRefusal;
import dev.quoin.kv.netty.json.JsonTransaction;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transaction.Transactions;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/** Comparisons, and what is done if they hold or not, at one moment. */
final class TransactionCall {
  private TransactionCall() {}

  static Next post(HttpCall call) {
    JsonTransaction transaction = read(call.json());
    TransactionRequest request = transaction.request();
    return request.comparisons().isEmpty() && request.operations().isEmpty()
        ? answer(transaction, new TransactionResult(true, List.of()))
        : Next.ask(
            Transactions.message(request),
            Response.Transacted.class,
            done -> answer(transaction, Transactions.result(done)));
  }

  private static JsonTransaction read(byte[] body) {
    try {
      return JsonTransaction.read(body, Kv.DEFAULT_KEYSPACE);
    } catch (JsonRefusal e) {
      throw Refusal.badRequest("body: " + e.getMessage());
    }
  }

  private static Answer answer(JsonTransaction transaction, TransactionResult result) {
    return Answer.json(HttpResponseStatus.OK, Answer.JSON, json -> transaction.write(json, result));
  }
}
