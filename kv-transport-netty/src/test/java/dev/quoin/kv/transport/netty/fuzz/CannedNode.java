package dev.quoin.kv.transport.netty.fuzz;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import java.util.Map;

/** A stateless node that returns a fixed response of the right type for each request. */
final class CannedNode implements RequestHandler {
  private static final Version VERSION = new Version(1, 0);
  private static final Entry ENTRY = new Entry(Bytes.utf8("a"), Bytes.utf8("1"), VERSION);

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    responder.answer(answer(request), true);
  }

  private static Response answer(Request request) {
    return switch (request) {
      case Request.Get _ -> new Response.Found(ENTRY);
      case Request.GetAll _ -> new Response.Entries(List.of(ENTRY));
      case Request.Put _, Request.Batch _ -> new Response.Written(VERSION);
      case Request.Update _ -> new Response.Updated(VERSION, 1);
      case Request.GetExpiry _ -> new Response.Lifetime(true, 1);
      case Request.Delete _, Request.Count _ -> new Response.Counted(1);
      case Request.DeleteRange _ -> new Response.Removed(1, false);
      case Request.Scan _ -> new Response.Page(List.of(ENTRY), false);
      case Request.Many many ->
          new Response.Many(many.requests().stream().map(CannedNode::answer).toList());
      case Request.Transact transact ->
          new Response.Transacted(
              Response.Transacted.SUCCEEDED,
              transact.then().stream()
                  .map(part -> part instanceof Request.Put ? Response.Done.INSTANCE : answer(part))
                  .toList());
      case Request.Describe _ -> new Response.Described(Map.of("engine", "none"));
      case Request.ListKeyspaces _ -> new Response.Names(List.of("default"));
      default -> Response.Done.INSTANCE;
    };
  }
}
