package dev.quoin.kv.server.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** Executes {@link Request.Export}, which may block, and delegates all other requests. */
public record ExportRequests(RequestService others, Export export) implements RequestService {
  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    if (RequestType.of(request) == RequestType.EXPORT) {
      Bytes call = ((Request.Export) request).call();
      caller.answer(new Response.Exported(RemoteExport.serve(export, call)));
    } else {
      others.execute(context, request, caller);
    }
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    others.executeWrites(writes);
  }

  @Override
  public boolean takesLong(RequestKind kind) {
    return others.takesLong(kind);
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return others.scan(context, scan);
  }
}
