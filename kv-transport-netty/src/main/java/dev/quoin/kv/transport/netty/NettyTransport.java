package dev.quoin.kv.transport.netty;

import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.netty.server.Memory;
import dev.quoin.kv.netty.server.NettyServer;
import dev.quoin.kv.netty.server.Service;
import dev.quoin.kv.netty.server.WireProtocol;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.transport.netty.binary.NativeProtocol;
import dev.quoin.kv.transport.netty.client.ClientSettings;
import dev.quoin.kv.transport.netty.client.NettyClient;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import dev.quoin.kv.transport.netty.peer.NettyPeers;
import dev.quoin.kv.transport.netty.peer.PeerSettings;
import java.util.List;

/**
 * The transport on Netty: TCP, with TLS or without. Clients and nodes speak the native binary
 * protocol to each other; a node's port understands the protocols of text as well.
 */
public final class NettyTransport {
  /** The name of the wire. */
  public static final String NAME = "netty";

  private NettyTransport() {}

  /** Returns a new calling end with the default options. */
  public static ClientTransport client() {
    return client(NettyOptions.defaults());
  }

  /** Returns a new calling end, which owns its event loops. */
  public static ClientTransport client(NettyOptions options) {
    return new NettyClient(
        NAME,
        EventLoops.open("quoin-netty-client", options.threadsOr(few()), options.epoll()),
        new ClientSettings(
            options.platform(),
            options.maxFrameBytes(),
            options.clusterId(),
            options.keepAlive(),
            options.tls()));
  }

  /** Returns an answering end with the default options. */
  public static ServerTransport server() {
    return server(NettyOptions.defaults());
  }

  /** Returns an answering end; each of its listeners owns its event loops. */
  public static ServerTransport server(NettyOptions options) {
    NettyServer server = new NettyServer(protocols(options));
    return new NettyServerTransport(
        NAME,
        server,
        () ->
            EventLoops.open("quoin-netty-server", options.threadsOr(processors()), options.epoll()),
        (listen, handler) ->
            new Service(
                handler,
                listen,
                options.platform().clock(),
                options.defaultKeyspace(),
                Memory.of(options.heldBytes(), listen.maxFrameBytes())));
  }

  /** Returns a new transport between nodes with the default options. */
  public static PeerTransport peer() {
    return peer(NettyOptions.defaults());
  }

  /** Returns a new transport between nodes, which owns its event loops. */
  public static PeerTransport peer(NettyOptions options) {
    return new NettyPeers(
        name -> EventLoops.open(name, options.threadsOr(processors() > 2 ? 2 : 1), options.epoll()),
        new PeerSettings(
            options.platform(),
            options.maxFrameBytes(),
            options.keepAlive(),
            options.connectTimeout(),
            options.longestPause(),
            options.maxQueuedBytes(),
            options.tls()));
  }

  /** The protocols that share a port; the first that recognises a connection has it. */
  private static List<WireProtocol> protocols(NettyOptions options) {
    return List.of(
        new NativeProtocol(),
        new JsonProtocol(options.textTimeout()),
        new RespProtocol(options.platform(), options.textTimeout()));
  }

  private static int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  private static int few() {
    return Math.min(2, processors());
  }
}
