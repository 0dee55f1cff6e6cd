package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.internal.watch.WatchPoll;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/**
 * Streams changes as server-sent events by long-polling the node. The next poll starts only while
 * the client keeps up, so events do not pile up in memory.
 *
 * @param poll the next poll
 */
record ChangeStream(WatchPoll poll) implements Step.Call {
  /** The response headers, which tell proxies not to buffer the stream. */
  static final HttpReply HEAD =
      HttpReply.of(HttpResponseStatus.OK, "text/event-stream", Bytes.EMPTY)
          .with("Cache-Control", "no-store")
          .with("X-Accel-Buffering", "no")
          .with("Connection", "close");

  @Override
  public boolean isExclusive() {
    return true;
  }

  @Override
  public boolean isStreaming() {
    return true;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext unused, Responder responder) {
    poll.send(node, responder);
  }

  @Override
  public Request.Watch request() {
    return poll.request();
  }

  @Override
  public Step onResponse(Response response, ByteBuf out) {
    if (response instanceof Response.Changes changes) {
      WatchToken before = WatchToken.decode(request().token());
      WatchToken after = before.after(changes);
      write(before.changesIn(changes), after, out);
      poll.advance(after.encode());
      return this;
    }
    Response last = response;
    if (response instanceof Response.Failed failed) {
      KvException end = poll.fail(failed.toException());
      if (end == null) {
        return this;
      }
      last = Response.Failed.of(end);
    }
    text("event: error\ndata: ", out);
    Bytes problem = Problem.of(last).body();
    out.writeBytes(UnsafeBytes.array(problem), UnsafeBytes.offset(problem), problem.length());
    text("\n", out);
    return (Step.FinalReply) nothing -> {};
  }

  private static void write(List<Change> changes, WatchToken after, ByteBuf out) {
    for (Change change : changes) {
      String token = change.token();
      text("id: " + token + "\ndata: ", out);
      JsonText.generate(new ByteBufOutputStream(out), json -> write(json, change, token));
      text("\n\n", out);
    }
    if (changes.isEmpty()) {
      // Send a heartbeat comment, with an ID from which a reconnecting client resumes.
      text(":\nid: " + after.text() + "\n\n", out);
    }
  }

  private static void write(JsonGenerator json, Change change, String token) {
    json.writeStartObject();
    json.writeName("key");
    JsonText.write(json, change.key());
    json.writeName("value");
    Optional<Bytes> value = change.value();
    if (value.isPresent()) {
      JsonText.write(json, value.get());
    } else {
      json.writeNull();
    }
    if (change.isExpiry()) {
      json.writeBooleanProperty("expired", true);
    }
    Optional<Bytes> previous = change.previous();
    if (previous.isPresent()) {
      json.writeName("previous");
      JsonText.write(json, previous.get());
    }
    json.writeStringProperty("version", change.version().toString());
    json.writeStringProperty("time", change.time().toString());
    json.writeStringProperty("token", token);
    json.writeEndObject();
  }

  private static void text(String text, ByteBuf out) {
    out.writeCharSequence(text, StandardCharsets.US_ASCII);
  }
}
