package dev.quoin.kv.transport.netty.text;

import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.netty.server.ListenerContext;
import dev.quoin.kv.netty.server.MemoryBudget;
import dev.quoin.kv.netty.server.NettyServer;
import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Runs an in-memory node for redis-cli, redis-benchmark or nc: {@code PORT [POOL_THREADS]}. */
final class TextServerMain {
  private TextServerMain() {}

  public static void main(String[] arguments) throws InterruptedException {
    int port = Integer.parseInt(arguments[0]);
    Executor executor =
        arguments.length > 1
            ? Executors.newFixedThreadPool(Integer.parseInt(arguments[1]))
            : Runnable::run;
    ListenerContext service =
        new ListenerContext(
            new StoreHandler(executor),
            ListenOptions.at(new Endpoint("localhost", port)),
            Platform.system().clock(),
            "default",
            MemoryBudget.of(0, ListenOptions.DEFAULT_MAX_FRAME_BYTES));
    try (Listener listener =
        new NettyServer(
                List.of(
                    new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT),
                    new JsonProtocol(TextConnection.REQUEST_TIMEOUT)))
            .listen(EventLoops.open("main", 2, true), service)) {
      System.out.println("listening at " + listener.endpoint());
      Thread.currentThread().join();
    }
  }
}
