package dev.quoin.kv.transport.grpc.peer;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.mapping.Values;
import dev.quoin.kv.transport.grpc.server.CallMemory;
import dev.quoin.kv.transport.grpc.server.HelloHandler;
import dev.quoin.kv.transport.grpc.v1.Greeting;
import dev.quoin.kv.transport.grpc.v1.GroupMessage;
import dev.quoin.kv.transport.grpc.v1.LinkResponse;
import dev.quoin.kv.transport.grpc.v1.PeerMessage;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Receives messages from other nodes, one stream per link. Runs on the connection's event loop. */
public final class LinkHandler implements ServerCallHandler<PeerMessage, LinkResponse> {
  public static final MethodDescriptor<PeerMessage, LinkResponse> METHOD =
      ProtoService.PEER.method(
          "Link", PeerMessage.getDefaultInstance(), LinkResponse.getDefaultInstance());

  private static final System.Logger LOG = System.getLogger(LinkHandler.class.getName());

  private final String clusterId;
  private final PeerHandler handler;

  LinkHandler(String clusterId, PeerHandler handler) {
    this.clusterId = clusterId;
    this.handler = handler;
  }

  @Override
  public ServerCall.Listener<PeerMessage> startCall(
      ServerCall<PeerMessage, LinkResponse> call, Metadata headers) {
    // Peers are trusted not to send too much, so exceeding the memory budget is ignored.
    CallMemory.current().onRefusal(why -> {});
    call.request(1);
    return new IncomingLink(call);
  }

  private final class IncomingLink extends ServerCall.Listener<PeerMessage> {
    private final ServerCall<PeerMessage, LinkResponse> call;
    private @Nullable String node;
    private boolean closed;

    IncomingLink(ServerCall<PeerMessage, LinkResponse> call) {
      this.call = call;
    }

    @Override
    public void onMessage(@Nullable PeerMessage message) {
      if (closed) {
        return;
      }
      if (message == null) {
        refuse("the message is not a valid PeerMessage (see peer.proto)");
        return;
      }
      switch (message.getMessageCase()) {
        case GREETING -> greeted(message.getGreeting());
        case GROUP_MESSAGE -> received(message.getGroupMessage());
        case MESSAGE_NOT_SET ->
            refuse("the PeerMessage is empty; expected a greeting or a group message");
      }
      if (!closed) {
        call.request(1);
      }
    }

    private void greeted(Greeting greeting) {
      String requested = greeting.getClusterId();
      if (!clusterId.isEmpty() && !requested.equals(clusterId)) {
        closed = true;
        StatusMapping.close(call, HelloHandler.wrongCluster(requested, clusterId));
        return;
      }
      SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      X509Certificate presented = session == null ? null : Tls.certificate(session);
      try {
        if (presented != null) {
          handler.authenticate(greeting.getNode(), presented);
        }
      } catch (KvException e) {
        closed = true;
        StatusMapping.close(call, e);
        return;
      }
      node = greeting.getNode();
      // The headers signal to the peer that the link is accepted.
      call.sendHeaders(new Metadata());
    }

    private void received(GroupMessage message) {
      if (node == null) {
        refuse("received a group message before the greeting");
        return;
      }
      String from = node;
      try {
        RootContext.run(
            () -> handler.received(from, message.getGroup(), Values.bytes(message.getPayload())));
      } catch (RuntimeException | Error e) {
        LOG.log(System.Logger.Level.ERROR, "failed to handle a message from node " + node, e);
      }
    }

    private void refuse(String why) {
      closed = true;
      StatusMapping.close(call, KvException.notApplied(ErrorCode.INVALID_ARGUMENT, why));
    }

    @Override
    public void onHalfClose() {
      if (closed) {
        return;
      }
      closed = true;
      if (node == null) {
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(LinkResponse.getDefaultInstance());
      call.close(Status.OK, new Metadata());
    }
  }
}
