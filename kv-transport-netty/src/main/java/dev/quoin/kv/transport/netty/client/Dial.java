package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.TlsHandlers;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.Welcome;
import dev.quoin.kv.transport.netty.codec.WelcomeHandler;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One connection attempt: resolves the host name, tries its addresses in turn, and performs the
 * handshake, all within one timeout. Runs on one event loop, except for the blocking DNS lookup.
 */
public final class Dial {
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(64 << 10, 128 << 10);

  private final ChannelFactory<? extends Channel> sockets;
  private final EventLoop loop;
  private final Endpoint endpoint;
  private final Hello hello;
  private final Duration timeout;
  private final @Nullable Tls tls;
  private final Function<Welcome, ChannelHandler> next;
  private final Consumer<KvException> failed;

  private @Nullable Future<?> timer;
  private @Nullable Channel channel;
  private boolean ended;
  private boolean needsJdkTls;

  /**
   * Creates an attempt.
   *
   * @param sockets creates channels that suit {@code loop}
   * @param loop the event loop of the new connection
   * @param tls the TLS configuration, or null for plaintext
   * @param next called on the loop after the handshake; returns the handler for the connection
   * @param failed called once, instead of {@code next}, if the attempt fails
   */
  public Dial(
      ChannelFactory<? extends Channel> sockets,
      EventLoop loop,
      Endpoint endpoint,
      Hello hello,
      Duration timeout,
      @Nullable Tls tls,
      Function<Welcome, ChannelHandler> next,
      Consumer<KvException> failed) {
    this.sockets = sockets;
    this.loop = loop;
    this.endpoint = endpoint;
    this.hello = hello;
    this.timeout = timeout;
    this.tls = tls;
    this.next = next;
    this.failed = failed;
  }

  /** Starts the attempt. May be called from any thread. */
  public void start(Scheduler scheduler) {
    onLoop(() -> {
      timer = loop.schedule(this::timedOut, timeout.toNanos(), TimeUnit.NANOSECONDS);
      scheduler.execute(this::lookUp);
    });
  }

  /** Aborts the attempt unless it has already finished. May be called from any thread. */
  public void abort(String why) {
    onLoop(() -> fail(KvException.notApplied(ErrorCode.CLOSED, why)));
  }

  private void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      failed.accept(
          KvException.notApplied(ErrorCode.CLOSED, endpoint + ": the transport is closed", e));
    }
  }

  private void lookUp() {
    try {
      InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
      onLoop(() -> attempt(addresses, 0));
    } catch (UnknownHostException e) {
      onLoop(() ->
          fail(
              KvException.notApplied(
                  ErrorCode.UNAVAILABLE, "cannot connect to " + endpoint + ": unknown host", e)));
    }
  }

  private void attempt(InetAddress[] addresses, int index) {
    if (ended) {
      return;
    }
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channelFactory(sockets)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel newChannel) {
                    if (tls != null) {
                      newChannel.pipeline().addLast(tlsHandler(tls, newChannel));
                    }
                    newChannel.pipeline().addLast(handshake(() -> attempt(addresses, index)));
                  }
                })
            .connect(new InetSocketAddress(addresses[index], endpoint.port()));
    channel = connected.channel();
    connected.addListener(result -> {
      if (result.isSuccess() || ended) {
        return;
      }
      if (index + 1 < addresses.length) {
        attempt(addresses, index + 1);
      } else {
        Throwable cause = result.cause();
        fail(
            KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                "cannot connect to " + endpoint + ": " + (cause == null ? "" : reason(cause)),
                cause == null ? new IllegalStateException() : cause));
      }
    });
  }

  private static String reason(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return message.contains("refused") ? "connection refused" : message;
  }

  private SslHandler tlsHandler(Tls certificates, Channel socket) {
    SslHandler handler =
        needsJdkTls
            ? new SslHandler(certificates.connecting(endpoint.host(), endpoint.port()))
            : TlsHandlers.connecting(
                certificates, socket.alloc(), endpoint.host(), endpoint.port());
    // The timeout of the whole attempt already covers the TLS handshake.
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }

  private WelcomeHandler handshake(Runnable retry) {
    return new WelcomeHandler(
        endpoint.toString(),
        hello,
        welcome -> {
          ended = true;
          stopTimer();
          return next.apply(welcome);
        },
        (ctx, why) -> {
          needsJdkTls = TlsHandlers.failedInOpenSsl(ctx.pipeline().get(SslHandler.class));
          ctx.close();
          if (needsJdkTls) {
            retry.run();
          } else {
            fail(why);
          }
        });
  }

  private void timedOut() {
    fail(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            endpoint
                + ": the handshake did not complete within "
                + timeout.toMillis()
                + " ms; check that a Quoin node is listening there"));
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void fail(KvException why) {
    if (ended) {
      return;
    }
    ended = true;
    stopTimer();
    if (channel != null) {
      channel.close();
    }
    failed.accept(why);
  }
}
