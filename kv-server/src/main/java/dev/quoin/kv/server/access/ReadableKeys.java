package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;

/** Removes the keys that the user may not read from the slow calls in an overview. */
final class ReadableKeys extends ForwardingResponder {
  private final Rights rights;

  private ReadableKeys(Rights rights, Responder caller) {
    super(caller);
    this.rights = rights;
  }

  /** Wraps the responder if the request is for an overview, and otherwise returns it unchanged. */
  static Responder of(Request request, Rights rights, Responder caller) {
    return request.type() == RequestType.GET_OVERVIEW ? new ReadableKeys(rights, caller) : caller;
  }

  @Override
  public void answer(Response response, boolean last) {
    super.answer(
        response instanceof Response.Told told
            ? new Response.Told(readable(told.overview()))
            : response,
        last);
  }

  private Overview readable(Overview all) {
    List<SlowCall> slowest =
        all.slowest().stream().map(call -> mayRead(call) ? call : call.withoutKey()).toList();
    return new Overview(all.node(), all.status(), all.nodes(), all.traffic(), slowest);
  }

  private boolean mayRead(SlowCall call) {
    Bytes key = call.key();
    return key == null
        || rights.missing(new Request.Get(call.keyspace(), key, ReadOptions.DEFAULT)) == null;
  }
}
