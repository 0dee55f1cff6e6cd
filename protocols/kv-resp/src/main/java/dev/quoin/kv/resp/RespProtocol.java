package dev.quoin.kv.resp;

import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.KeyCounts;
import dev.quoin.kv.resp.command.KeysCommandBudget;
import dev.quoin.kv.resp.command.RespCommands;
import dev.quoin.kv.resp.command.RespDialect;
import dev.quoin.kv.resp.command.RespSession;
import dev.quoin.kv.resp.command.ScanCursors;
import dev.quoin.kv.resp.pubsub.Subscriptions;
import dev.quoin.kv.resp.rewrite.Rewrites;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The Redis protocol (RESP2 and RESP3), for redis-cli, redis-benchmark and Redis client libraries.
 * It is detected by a leading array or the name of an inline command. {@code
 * docs/reference/resp.md} lists the commands.
 */
public final class RespProtocol implements WireProtocol {

  private static final int MAX_NAME_LENGTH = 12;

  private final Platform platform;
  private final ScanCursors cursors;
  private final KeyCounts counts;
  private final KeysCommandBudget collected;
  private final Rewrites rewrites = new Rewrites();
  private final Duration timeout;
  private final AtomicLong connections = new AtomicLong();

  public RespProtocol(Platform platform, Duration timeout) {
    this(platform, timeout, HeapShare.WHOLE);
  }

  public RespProtocol(Platform platform, Duration timeout, HeapShare heap) {
    this.platform = platform;
    this.cursors = new ScanCursors(platform.clock());
    this.counts = new KeyCounts(platform, timeout);
    this.collected = new KeysCommandBudget(platform.clock(), timeout, heap);
    this.timeout = timeout;
  }

  @Override
  public String name() {
    return RespVersion.PROTOCOL;
  }

  @Override
  public Match recognise(ByteBuf firstBytes) {
    int start = firstBytes.readerIndex();
    int length = firstBytes.readableBytes();
    if (firstBytes.getByte(start) == '*') {
      return Match.YES;
    }
    int letters = 0;
    while (letters < length
        && letters <= MAX_NAME_LENGTH
        && isLetter(firstBytes, start + letters)) {
      letters++;
    }
    String word =
        firstBytes.toString(start, letters, StandardCharsets.US_ASCII).toUpperCase(Locale.ROOT);
    if (letters == length) {
      boolean known = RespCommands.names().stream().anyMatch(name -> name.startsWith(word));
      return known && letters > 0 ? Match.MORE : Match.NO;
    }
    byte following = firstBytes.getByte(start + letters);
    boolean endsWord = following == ' ' || following == '\r' || following == '\n';
    return endsWord && RespCommands.names().contains(word) ? Match.YES : Match.NO;
  }

  private static boolean isLetter(ByteBuf bytes, int index) {
    int lower = bytes.getByte(index) | 0x20;
    return lower >= 'a' && lower <= 'z';
  }

  @Override
  public void install(ChannelPipeline pipeline, ConnectionContext context) {
    Subscriptions subscriptions = new Subscriptions(pipeline.channel(), context, platform);
    RespSession session =
        new RespSession(
            connections.incrementAndGet(),
            context,
            cursors,
            counts,
            collected,
            rewrites,
            subscriptions);
    RespDialect dialect = new RespDialect(session, context.options().maxFrameBytes());
    pipeline.addLast(new TextConnection(dialect, context, timeout));
  }

  @Override
  public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
    ByteBuf out = allocator.buffer();
    RespWriter.error(out, RespErrors.of(why));
    return out;
  }

  @Override
  public boolean allowsPauses() {
    return true;
  }
}
