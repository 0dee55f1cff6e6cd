package dev.quoin.kv.http;

import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.internal.transaction.TransactionMessages;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.listener.json.InvalidRequestException;
import dev.quoin.kv.listener.json.JsonTransaction;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/** The endpoint that atomically evaluates comparisons and runs one of two lists of operations. */
final class TransactionCall {
  private TransactionCall() {}

  static NextAction post(HttpCall call) {
    JsonTransaction transaction = read(call.json());
    TransactionRequest request = transaction.request();
    return request.comparisons().isEmpty() && request.operations().isEmpty()
        ? reply(transaction, new TransactionResult(true, List.of()))
        : NextAction.send(
            TransactionMessages.message(request),
            Response.Transacted.class,
            done -> reply(transaction, TransactionMessages.result(done)));
  }

  private static JsonTransaction read(byte[] body) {
    try {
      return JsonTransaction.read(body, Kv.DEFAULT_KEYSPACE, RequestKeys.MAX_DECODED);
    } catch (InvalidRequestException e) {
      throw HttpException.badRequest("invalid request body: " + e.getMessage());
    }
  }

  private static HttpReply reply(JsonTransaction transaction, TransactionResult result) {
    return HttpReply.json(
        HttpResponseStatus.OK, HttpReply.JSON, json -> transaction.write(json, result));
  }
}
