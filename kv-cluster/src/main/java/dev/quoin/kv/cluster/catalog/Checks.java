package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the arguments of catalog commands; each check throws {@link RefusedException}. */
final class Checks {
  private static final int MAX_ENDPOINTS = 16;
  private static final int MAX_HOST_LENGTH = 253;

  private Checks() {}

  static String name(String what, String name) {
    try {
      Arguments.checkName(what, name);
    } catch (KvException e) {
      throw new RefusedException(Refusal.INVALID, String.valueOf(e.getMessage()));
    }
    return name;
  }

  static void endpoints(String node, Map<String, Endpoint> endpoints) {
    endpoints.keySet().forEach(protocol -> name("node " + node + ", protocol", protocol));
    for (Endpoint endpoint : endpoints.values()) {
      if (endpoint.port() == 0 || endpoint.host().length() > MAX_HOST_LENGTH) {
        throw new RefusedException(
            Refusal.INVALID,
            "node %s, endpoint: %s (expected: HOST:PORT)".formatted(node, endpoint));
      }
    }
    range("node " + node + ", endpoints", endpoints.size(), 0, MAX_ENDPOINTS);
  }

  static void disk(String node, long disk) {
    if (disk == 0) {
      throw new RefusedException(
          Refusal.INVALID, "node " + node + ", disk: 0 (expected: a nonzero id)");
    }
  }

  static void range(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new RefusedException(
          Refusal.INVALID, "%s: %s (expected: %s to %s)".formatted(what, value, min, max));
    }
  }

  /** Checks that a group has a valid number of replicas, on distinct usable nodes. */
  static void replicas(String what, List<String> replicas, int copies, Collection<String> usable) {
    range(what + ", replicas", replicas.size(), 1, copies);
    if (Set.copyOf(replicas).size() < replicas.size() || !usable.containsAll(replicas)) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "the replicas of %s must be on distinct nodes among %s, but are on %s"
              .formatted(what, usable, replicas));
    }
  }

  static void level(int needed, CatalogDraft draft) {
    if (draft.featureLevel < needed) {
      throw new RefusedException(
          Refusal.FEATURE_LEVEL,
          "this change needs feature level %s, but the cluster has level %s; run \"kv upgrade finish\" once all nodes run this release"
              .formatted(needed, draft.featureLevel));
    }
  }
}
