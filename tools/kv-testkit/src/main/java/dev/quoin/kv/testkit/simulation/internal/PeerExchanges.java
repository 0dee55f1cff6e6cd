package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.peer.CallMessage;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.ShardRequest;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.transport.PeerHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the calls among the messages between nodes, and passes them through {@link RequestFaults}.
 */
final class PeerExchanges {
  /** The low bits of a channel number tell Raft's messages, which are no calls, from the others. */
  private static final int CHANNEL_MASK = 3;

  private static final int RAFT_CHANNEL = 2;

  private static final Set<Integer> WRITES =
      Set.of(
          Kind.SUBMIT,
          Kind.SUBMIT_TRACED,
          Kind.SUBMIT_EXCHANGE,
          Kind.WRITE,
          Kind.STORE,
          Kind.PUSH_WRITES,
          Kind.CATALOG_CHANGE,
          Kind.RELAY);

  private final RequestFaults faults;

  /** The handler of each node's latest process. */
  private final Map<String, PeerHandler> nodes = new HashMap<>();

  /** What happens in place of a reply, by call id. Ids are random, so no two nodes share one. */
  private final Map<Long, Runnable> dropped = new HashMap<>();

  PeerExchanges(RequestFaults faults) {
    this.faults = faults;
  }

  /** Returns the handler that receives a node's messages before {@code handler} does. */
  PeerHandler before(String node, PeerHandler handler) {
    nodes.put(node, handler);
    return (from, channel, payload) -> {
      if ((channel & CHANNEL_MASK) == RAFT_CHANNEL || !faults.isActive()) {
        handler.received(from, channel, payload);
        return;
      }
      CallMessage message = CallMessage.decode(payload);
      // A delayed call may outlive the process that it was sent to.
      Runnable delivery =
          () -> Objects.requireNonNull(nodes.get(node)).received(from, channel, payload);
      if (message.type() == CallMessage.REQUEST) {
        faults.pass(new Call(from, node, channel, message, delivery));
      } else {
        Objects.requireNonNullElse(dropped.remove(message.id()), delivery).run();
      }
    };
  }

  private final class Call implements RequestFaults.Exchange {
    private final String from;
    private final String to;
    private final long channel;
    private final CallMessage request;
    private final Runnable delivery;

    Call(String from, String to, long channel, CallMessage request, Runnable delivery) {
      this.from = from;
      this.to = to;
      this.channel = channel;
      this.request = request;
      this.delivery = delivery;
    }

    @Override
    public boolean isWrite() {
      return WRITES.contains(request.kind());
    }

    @Override
    public boolean isRepeatable() {
      if (request.kind() != Kind.SUBMIT) {
        return !isWrite() || request.kind() == Kind.STORE || request.kind() == Kind.PUSH_WRITES;
      }
      Submission submission = CommandCodec.decode(ShardRequest.decode(request.payload()).body());
      return submission.session() != Submission.NO_SESSION
          || KeyspaceStateMachine.ignoresRole(submission.command());
    }

    @Override
    public void deliver() {
      delivery.run();
    }

    @Override
    public void deliverWithoutReply(Runnable instead) {
      dropped.put(request.id(), instead);
      deliver();
    }

    /** Fails the call as the sender does when its peer is silent, but without the wait. */
    @Override
    public void failSender() {
      KvException silence =
          new KvException(
              ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the simulation dropped the reply");
      Objects.requireNonNull(nodes.get(from))
          .received(to, channel, CallMessage.failure(request.id(), silence).encode());
    }
  }
}
