package dev.quoin.kv.recipes;

import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.search.Stack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** A store for random programs, with a mirror of each of their keyspaces. */
abstract class MirroredStack implements Stack {
  /** A keyspace that the programs' model does not know, for entries that live long. */
  static final String TOKENS = "tokens";

  private static final List<String> MIRRORED =
      Stream.concat(KEYSPACES.stream(), Stream.of(TOKENS)).toList();

  final Map<String, CheckedMirror> mirrors = new TreeMap<>();
  private final Map<String, AtomicBoolean> losses = new TreeMap<>();

  /** Returns how a mirror differs from the store, or nothing if all have caught up. */
  final Optional<String> difference() {
    return MIRRORED.stream()
        .flatMap(name ->
            mirrors
                .get(name)
                .difference(kv().keyspace(name))
                .map(why -> name + ": " + why)
                .stream())
        .findFirst();
  }

  /** Replaces the mirrors with new ones, which list the store. */
  abstract void restartMirrors();

  final void startMirrors(Kv source, Platform platform) {
    closeMirrors();
    for (String name : MIRRORED) {
      AtomicBoolean loss = new AtomicBoolean();
      losses.put(name, loss);
      mirrors.put(
          name,
          new CheckedMirror(
              LosingHistory.of(source.keyspace(name), () -> loss.getAndSet(false)), platform));
    }
  }

  /** Makes the watch of each mirror fail in place of its next change. */
  final void loseHistory() {
    losses.values().forEach(loss -> loss.set(true));
  }

  final void closeMirrors() {
    mirrors.values().forEach(CheckedMirror::close);
  }
}
