package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.server.Node;
import java.util.List;
import java.util.Objects;

/**
 * Rejects a member list that does not fit the directory, where a server only warns. In particular,
 * a cluster with a minority of the listed members could acknowledge writes on its own while the
 * real members are down.
 */
final class DirectoryCheck {
  private DirectoryCheck() {}

  /** Throws INVALID_ARGUMENT, unless the node is new or still joining. */
  static void check(Node node, List<MemberAddress> members) {
    Cluster cluster = Objects.requireNonNull(node.cluster());
    if (!cluster.omittedFounders().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "member %s cannot start: %s".formatted(node.name(), cluster.omittedFounders()));
    }
    CatalogState catalog = cluster.catalog();
    CatalogState.Node self = catalog.nodes().get(node.name());
    List<String> unknown =
        members.stream()
            .map(MemberAddress::name)
            .filter(name -> !catalog.nodes().containsKey(name))
            .toList();
    if (self != null && self.isMember() && 2 * unknown.size() >= members.size()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "member %s cannot start: its directory %s belongs to a cluster of %s, but the member list also names %s; correct the directory, or list those members only once they have joined"
              .formatted(
                  node.name(), node.config().store().data(), catalog.nodes().keySet(), unknown));
    }
  }
}
