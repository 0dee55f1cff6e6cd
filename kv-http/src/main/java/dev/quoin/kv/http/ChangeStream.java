package dev.quoin.kv.http;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.watch.ToldChanges;
import dev.quoin.kv.spi.watch.WatchToken;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Changes as server-sent events. The node is asked again and again, each time when the reader has
 * taken what came before, so that nothing piles up for him.
 *
 * @param platform its clock is that of deadlines
 * @param request what the node is asked
 * @param isRepeated whether it could not answer that just now
 */
record ChangeStream(Platform platform, Request.Watch request, boolean isRepeated)
    implements Step.Ask {
  /** What comes before the first event. Proxies must not wait for more. */
  static final Answer HEAD =
      Answer.of(HttpResponseStatus.OK, "text/event-stream", Bytes.EMPTY)
          .with("Cache-Control", "no-store")
          .with("X-Accel-Buffering", "no")
          .with("Connection", "close");

  /** How often the reader hears something, though nothing changes. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(200);

  @Override
  public boolean isAlone() {
    return true;
  }

  @Override
  public boolean isEndless() {
    return true;
  }

  @Override
  public void handOn(RequestHandler node, RequestContext unused, Responder responder) {
    if (isRepeated) {
      var unusedTimer = platform.scheduler().schedule(() -> ask(node, responder), PAUSE);
    } else {
      ask(node, responder);
    }
  }

  private void ask(RequestHandler node, Responder responder) {
    if (!responder.isCancelled()) {
      long deadline = platform.clock().nanos() + ANSWER.toNanos();
      node.handleAll(List.of(new Arrival(RequestContext.until(deadline), request, responder)));
    }
  }

  @Override
  public Step answered(Response response, ByteBuf out) {
    if (response instanceof Response.Changes changes) {
      WatchToken before = WatchToken.decode(request.token());
      WatchToken after = before.after(changes);
      write(ToldChanges.of(before, changes), after, out);
      return new ChangeStream(platform, from(after), false);
    }
    if (response instanceof Response.Failed failed && failed.code().isRetryable()) {
      return new ChangeStream(platform, request, true);
    }
    text("event: error\ndata: ", out);
    Bytes problem = Problem.of(response).body();
    out.writeBytes(UnsafeBytes.array(problem), UnsafeBytes.offset(problem), problem.length());
    text("\n", out);
    return (Step.Farewell) nothing -> {};
  }

  private Request.Watch from(WatchToken token) {
    return new Request.Watch(
        request.keyspace(),
        request.range(),
        token.encode(),
        request.previous(),
        (int) SILENCE.toMillis());
  }

  private static void write(List<Change> changes, WatchToken after, ByteBuf out) {
    for (Change change : changes) {
      String token = change.token();
      text("id: " + token + "\ndata: ", out);
      try (JsonGenerator json = JsonText.generator(new ByteBufOutputStream(out))) {
        write(json, change, token);
      } catch (IOException e) {
        throw new UncheckedIOException("writing to memory", e);
      }
      text("\n\n", out);
    }
    if (changes.isEmpty()) {
      // No event, but a sign of life; whoever comes again goes on from here.
      text(":\nid: " + after.text() + "\n\n", out);
    }
  }

  private static void write(JsonGenerator json, Change change, String token) throws IOException {
    json.writeStartObject();
    json.writeFieldName("key");
    JsonText.write(json, change.key());
    json.writeFieldName("value");
    Optional<Bytes> value = change.value();
    if (value.isPresent()) {
      JsonText.write(json, value.get());
    } else {
      json.writeNull();
    }
    if (change.isExpiry()) {
      json.writeBooleanField("expired", true);
    }
    Optional<Bytes> previous = change.previous();
    if (previous.isPresent()) {
      json.writeFieldName("previous");
      JsonText.write(json, previous.get());
    }
    json.writeStringField("version", change.version().toString());
    json.writeStringField("time", change.time().toString());
    json.writeStringField("token", token);
    json.writeEndObject();
  }

  private static void text(String text, ByteBuf out) {
    out.writeCharSequence(text, StandardCharsets.US_ASCII);
  }
}
