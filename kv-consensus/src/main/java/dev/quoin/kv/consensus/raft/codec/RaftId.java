package dev.quoin.kv.consensus.raft.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import io.microraft.RaftEndpoint;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** A {@link NodeId} in the form that MicroRaft needs. */
public record RaftId(NodeId id) implements RaftEndpoint {
  public RaftId(String text) {
    this(new NodeId(text));
  }

  /** Returns the id of an endpoint, or throws INVALID_ARGUMENT for another type. */
  public static NodeId unwrap(RaftEndpoint endpoint) {
    if (endpoint instanceof RaftId known) {
      return known.id;
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "endpoint type: %s (expected: RaftId)".formatted(endpoint.getClass().getName()));
  }

  /** Returns the endpoints of these ids, in the same order. */
  public static Set<RaftEndpoint> wrap(Collection<NodeId> ids) {
    Set<RaftEndpoint> endpoints = new LinkedHashSet<>();
    ids.forEach(id -> endpoints.add(new RaftId(id)));
    return endpoints;
  }

  public static Membership membership(
      long index, Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
    return new Membership(
        index,
        members.stream().map(RaftId::unwrap).toList(),
        voters.stream().map(RaftId::unwrap).toList());
  }

  @Override
  public Object getId() {
    return id.text();
  }

  @Override
  public String toString() {
    return id.text();
  }
}
