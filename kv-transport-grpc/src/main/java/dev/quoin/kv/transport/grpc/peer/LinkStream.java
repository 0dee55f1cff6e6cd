package dev.quoin.kv.transport.grpc.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.Greeting;
import dev.quoin.kv.transport.grpc.v1.LinkResponse;
import dev.quoin.kv.transport.grpc.v1.PeerMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One connection of a {@link GrpcPeerLink}. Messages are queued until the peer accepts the link and
 * while gRPC is not ready, and are dropped when the queue is full. Thread-safe.
 */
final class LinkStream extends ClientCall.Listener<LinkResponse> {
  /** Enough for a few of the largest messages, or many small ones. */
  private static final long MAX_BYTES_WAITING = 32L << 20;

  private static final int MAX_MESSAGES_WAITING = 10_000;

  private final GrpcPeerLink link;
  private final ManagedChannel channel;
  private final ClientCall<PeerMessage, LinkResponse> call;

  @GuardedBy("this")
  private final Queue<PeerMessage> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytesWaiting;

  @GuardedBy("this")
  private boolean accepted;

  @GuardedBy("this")
  private boolean closed;

  LinkStream(GrpcPeerLink link, ManagedChannel channel) {
    this.link = link;
    this.channel = channel;
    this.call = channel.newCall(LinkHandler.METHOD, CallOptions.DEFAULT);
  }

  synchronized void start(Greeting greeting) {
    call.start(this, new Metadata());
    call.request(1);
    call.sendMessage(PeerMessage.newBuilder().setGreeting(greeting).build());
  }

  synchronized boolean send(PeerMessage message) {
    if (closed) {
      return false;
    }
    int size = message.getSerializedSize();
    boolean full =
        waiting.size() >= MAX_MESSAGES_WAITING
            || (bytesWaiting > 0 && bytesWaiting + size > MAX_BYTES_WAITING);
    if (full) {
      return false;
    }
    waiting.add(message);
    bytesWaiting += size;
    sendQueued();
    return true;
  }

  @GuardedBy("this")
  private void sendQueued() {
    while (accepted && !closed && call.isReady()) {
      PeerMessage next = waiting.poll();
      if (next == null) {
        return;
      }
      bytesWaiting -= next.getSerializedSize();
      call.sendMessage(next);
    }
  }

  /** Starts sending, because the headers show that the peer has accepted the link. */
  @Override
  public void onHeaders(Metadata headers) {
    link.accepted();
    synchronized (this) {
      accepted = true;
      sendQueued();
    }
  }

  @Override
  public synchronized void onReady() {
    sendQueued();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    synchronized (this) {
      closed = true;
      waiting.clear();
      bytesWaiting = 0;
    }
    channel.shutdownNow();
    Throwable cause = status.getCause();
    boolean wasRefused =
        cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    KvException refusal = StatusMapping.read(trailers);
    if (refusal != null && !refusal.code().isRetryable()) {
      link.rejected(String.valueOf(refusal.getMessage()));
    }
    link.ended(this, StatusMapping.describe(status), wasRefused);
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    call.cancel("the link was closed", null);
    channel.shutdownNow();
  }
}
