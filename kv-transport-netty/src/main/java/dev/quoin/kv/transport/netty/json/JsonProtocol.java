package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;

/**
 * The JSON-lines protocol, in which the request {@code {"Get":{"key":"user:1"}}} gets the reply
 * {@code {"Ok":"Alice"}}. It is detected by a leading opening brace. {@code
 * docs/reference/json-lines.md} lists the requests.
 */
public final class JsonProtocol implements WireProtocol {
  private final Duration timeout;

  public JsonProtocol(Duration timeout) {
    this.timeout = timeout;
  }

  @Override
  public String name() {
    return "json";
  }

  @Override
  public Match recognise(ByteBuf firstBytes) {
    return firstBytes.getByte(firstBytes.readerIndex()) == '{' ? Match.YES : Match.NO;
  }

  @Override
  public void install(ChannelPipeline pipeline, ConnectionContext context) {
    JsonDialect dialect =
        new JsonDialect(new JsonRequests(context), context.options().maxFrameBytes());
    pipeline.addLast(new TextConnection(dialect, context, timeout));
  }

  @Override
  public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
    ByteBuf out = allocator.buffer();
    JsonReplies.error(out, Response.Failed.of(why));
    return out;
  }

  @Override
  public boolean allowsPauses() {
    return true;
  }
}
