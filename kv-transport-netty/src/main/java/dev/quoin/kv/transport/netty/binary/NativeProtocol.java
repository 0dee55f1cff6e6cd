package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.transport.netty.codec.Handshake;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.HelloHandler;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;

/** The server side of the native binary protocol for clients: a handshake followed by frames. */
public final class NativeProtocol implements WireProtocol {
  public static final String NAME = "native";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Match recognise(ByteBuf firstBytes) {
    return Handshake.recognise(firstBytes);
  }

  @Override
  public void install(ChannelPipeline pipeline, ConnectionContext context) {
    pipeline.addLast(
        new HelloHandler(
            context.options(),
            Hello.CLIENT,
            hello -> context.login().identify(hello.credentials()),
            hello -> {
              context.markEstablished();
              return new NativeServerHandler(context, hello);
            }));
  }

  @Override
  public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
    ByteBuf out = allocator.buffer(128);
    Welcome.refusal(why).write(out);
    return out;
  }

  @Override
  public boolean announcesDrain() {
    return true;
  }
}
