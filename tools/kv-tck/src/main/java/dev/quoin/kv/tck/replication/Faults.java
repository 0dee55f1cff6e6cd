package dev.quoin.kv.tck.replication;

import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Injects faults into nodes and remembers them for {@link #undo}. Not thread-safe. */
final class Faults {
  private final ReplicatedStore store;
  private final Deque<Map.Entry<Fault, String>> done = new ArrayDeque<>();

  Faults(ReplicatedStore store) {
    this.store = store;
  }

  void inject(Fault fault, String node) {
    switch (fault) {
      case KILL -> store.kill(node);
      case CUT -> store.cut(node);
      case PAUSE -> store.pause(node);
    }
    done.push(Map.entry(fault, node));
  }

  /** Reverts all faults, the most recent first. */
  void undo() {
    while (!done.isEmpty()) {
      Map.Entry<Fault, String> last = done.pop();
      switch (last.getKey()) {
        case KILL -> store.restart(last.getValue());
        case CUT -> store.heal(last.getValue());
        case PAUSE -> store.resume(last.getValue());
      }
    }
  }
}
