package dev.quoin.kv.jcache.search;

import dev.quoin.kv.tck.search.Id;
import dev.quoin.kv.tck.search.Model;
import dev.quoin.kv.tck.search.Stored;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What the near caches of the model's keyspaces may serve. */
final class NearModel {
  private final Map<Id, States<Stored>> states = new HashMap<>();

  States<Stored> of(Id id) {
    return states.computeIfAbsent(id, first -> new States<>());
  }

  /**
   * Records the state of every key after a step.
   *
   * @param isOwn whether the near caches' client made the step, and so knows the entries that it
   *     has written. Those of a lease belong to the client that opened it.
   */
  void follow(Model model, boolean isOwn) {
    for (Id id : model.history.keySet()) {
      Optional<Stored> now = Optional.ofNullable(model.entries.get(id));
      if (of(id).set(now) && isOwn && now.filter(it -> it.end().lease() == null).isPresent()) {
        of(id).learn();
      }
    }
  }
}
