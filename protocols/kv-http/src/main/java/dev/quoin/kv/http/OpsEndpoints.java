package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.NodeProbe;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The operational endpoints: liveness, readiness, metrics and the OpenAPI document. */
record OpsEndpoints(NodeProbe node) {
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  private static final Bytes DESCRIPTION = ConsolePages.resource("openapi.json");

  static HttpReply alive() {
    return HttpReply.of(HttpResponseStatus.OK, TEXT, Bytes.utf8("alive\n"));
  }

  HttpReply ready() {
    if (!node.isReady()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "the node is not ready; retry later or use another node");
    }
    return HttpReply.of(HttpResponseStatus.OK, TEXT, Bytes.utf8("ready\n"));
  }

  HttpReply metrics() {
    return HttpReply.of(HttpResponseStatus.OK, PROMETHEUS, Bytes.utf8(node.metrics()));
  }

  static HttpReply description() {
    return HttpReply.of(HttpResponseStatus.OK, HttpReply.JSON, DESCRIPTION);
  }
}
