package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.cluster.catalog.CatalogState.Node;
import dev.quoin.kv.cluster.catalog.CatalogState.NodeState;
import dev.quoin.kv.cluster.catalog.CatalogState.Traits;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Applies the commands that register, admit, drain and remove nodes. */
final class NodeCommands {
  /** The maximum number of nodes in a cluster, including removed ones. */
  static final int MAX_NODES = 1024;

  private NodeCommands() {}

  static long register(RegisterNode register, CatalogDraft draft) {
    String name = Checks.name("node", register.name());
    Checks.endpoints(name, register.endpoints());
    Checks.disk(name, register.disk());
    if (register.featureLevel() < draft.featureLevel) {
      throw new RefusedException(
          Refusal.FEATURE_LEVEL,
          "node %s supports feature level %s, but the cluster has level %s; upgrade the node"
              .formatted(name, register.featureLevel(), draft.featureLevel));
    }
    Node node = registered(register, draft);
    Node known = draft.nodes.get(name);
    draft.nodes.put(name, known == null ? node : node.withTraits(known.traits()));
    return node.incarnation();
  }

  private static Node registered(RegisterNode register, CatalogDraft draft) {
    Node known = draft.nodes.get(register.name());
    if (known == null) {
      if (register.incarnation() != 0) {
        throw new RefusedException(
            Refusal.NOT_FOUND,
            "node %s#%s is not a member of cluster %s; start it with an empty directory to join"
                .formatted(register.name(), register.incarnation(), draft.clusterId));
      }
      if (draft.nodes.size() >= MAX_NODES) {
        throw new RefusedException(
            Refusal.LIMIT,
            "the cluster already has " + draft.nodes.size() + " nodes; the limit is " + MAX_NODES);
      }
      return node(register, 1, NodeState.JOINING);
    }
    boolean sameDisk = known.disk() == register.disk();
    boolean sameClaim =
        register.incarnation() == 0 || register.incarnation() == known.incarnation();
    if (sameDisk && sameClaim) {
      if (known.state() == NodeState.REMOVED) {
        throw removed(known);
      }
      return node(register, known.incarnation(), known.state());
    }
    if (register.incarnation() != 0) {
      throw new RefusedException(
          Refusal.SUPERSEDED,
          "node %s#%s was superseded by %s; start it with its current directory or an empty one"
              .formatted(register.name(), register.incarnation(), known.id()));
    }
    return node(
        register,
        known.incarnation() + 1,
        known.state() == NodeState.REMOVED ? NodeState.JOINING : known.state());
  }

  private static Node node(RegisterNode register, int incarnation, NodeState state) {
    return new Node(
        register.name(),
        incarnation,
        register.disk(),
        state,
        register.featureLevel(),
        register.endpoints(),
        Traits.NONE);
  }

  static long admit(AdmitNode admit, CatalogDraft draft) {
    Node node = find(admit.name(), draft);
    if (node.state() == NodeState.REMOVED) {
      throw removed(node);
    }
    draft.nodes.put(node.name(), node.withState(NodeState.UP));
    return node.incarnation();
  }

  static long drain(DrainNode drain, CatalogDraft draft) {
    Node node = find(drain.name(), draft);
    if (node.state() == NodeState.DRAINING) {
      return node.incarnation();
    }
    if (node.state() != NodeState.UP) {
      throw wrongState(node, "UP");
    }
    long left = draft.before.usable().stream().filter(id -> !id.equals(node.id())).count();
    int needed = drain.force() ? 1 : draft.before.copies(CatalogState.CATALOG_POOL);
    if (left < needed) {
      throw new RefusedException(
          Refusal.TOO_FEW_NODES,
          "draining %s would leave %s nodes for replicas; the minimum is %s"
              .formatted(node.name(), left, needed));
    }
    draft.nodes.put(node.name(), node.withState(NodeState.DRAINING));
    return node.incarnation();
  }

  static long remove(RemoveNode remove, CatalogDraft draft) {
    Node node = find(remove.name(), draft);
    if (node.state() == NodeState.REMOVED) {
      return node.incarnation();
    }
    if (node.state() == NodeState.UP) {
      throw wrongState(node, "DRAINING or JOINING; drain it first");
    }
    List<Long> held = draft.before.held(node);
    if (!draft.before.involving(node).isEmpty()) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "node %s holds replicas of %s groups or is part of a move; wait until it is drained"
              .formatted(node.name(), held.size()));
    }
    draft.nodes.put(
        node.name(),
        new Node(
            node.name(),
            node.incarnation(),
            node.disk(),
            NodeState.REMOVED,
            node.featureLevel(),
            Map.of(),
            Traits.NONE));
    return node.incarnation();
  }

  static void setZone(SetZone set, CatalogDraft draft) {
    String zone = set.zone().isEmpty() ? "" : Checks.name("zone", set.zone());
    change(
        set.node(), draft, traits -> new Traits(zone, traits.isLost(), traits.isInMaintenance()));
  }

  static void setLost(String node, boolean isLost, CatalogDraft draft) {
    change(node, draft, traits -> traits.lost(isLost));
  }

  static void setMaintenance(SetMaintenance set, CatalogDraft draft) {
    change(
        set.node(),
        draft,
        traits -> new Traits(traits.zone(), traits.isLost(), set.isInMaintenance()));
  }

  private static void change(String name, CatalogDraft draft, UnaryOperator<Traits> change) {
    Node node = find(name, draft);
    if (node.state() == NodeState.REMOVED) {
      throw removed(node);
    }
    draft.nodes.put(name, node.withTraits(change.apply(node.traits())));
  }

  private static Node find(String name, CatalogDraft draft) {
    Node node = draft.nodes.get(name);
    if (node == null) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "node %s is not among the known nodes %s; a new node must be started first"
              .formatted(name, draft.nodes.keySet()));
    }
    return node;
  }

  private static RefusedException removed(Node node) {
    return new RefusedException(
        Refusal.REMOVED,
        "node "
            + node.id()
            + " was removed from the cluster; start it with an empty directory to rejoin");
  }

  private static RefusedException wrongState(Node node, String expected) {
    return new RefusedException(
        Refusal.WRONG_STATE,
        "node %s is %s, but must be %s".formatted(node.name(), node.state(), expected));
  }
}
