package dev.quoin.kv.recipes;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A mirror of a whole keyspace whose codec rejects a quarter of all values, and a replay of its
 * listener's calls.
 */
final class CheckedMirror implements AutoCloseable {
  private final Map<Bytes, Bytes> replayed = new ConcurrentSkipListMap<>();
  private final Mirror<Bytes, Bytes> mirror;
  private volatile @Nullable Bytes removedTwice;
  private volatile Runnable delay = () -> {};

  CheckedMirror(Keyspace keyspace, Platform platform) {
    Codec<Bytes> values = Codec.of(value -> value, CheckedMirror::decode);
    this.mirror =
        Mirror.of(keyspace.typed(Codec.bytes(), values), KeyRange.all())
            .platform(platform)
            .onChange(this::replay)
            .start();
  }

  private static boolean decodes(Bytes value) {
    return value.isEmpty() || value.byteAt(value.length() - 1) % 4 != 3;
  }

  private static Bytes decode(Bytes value) {
    if (!decodes(value)) {
      throw new IllegalArgumentException("not a value of this application");
    }
    return value;
  }

  private void replay(Bytes key, Optional<Bytes> value) {
    if (value.isPresent()) {
      replayed.put(key, value.get());
    } else if (replayed.remove(key) == null) {
      removedTwice = key;
    }
    delay.run();
  }

  /** Makes the listener run a task after each call. */
  void slowDown(Runnable pause) {
    delay = pause;
  }

  boolean isCurrent() {
    return mirror.isCurrent();
  }

  boolean shows(Bytes key) {
    return mirror.asMap().containsKey(key);
  }

  /** Returns how the map or the replay differ from a keyspace, or nothing if they equal it. */
  Optional<String> difference(Keyspace store) {
    if (removedTwice != null) {
      throw new AssertionError("the listener got the removal of an absent key: " + removedTwice);
    }
    Map<Bytes, Bytes> stored = new TreeMap<>();
    new ScanIterator(store, Scan.all())
        .forEachRemaining(entry -> stored.put(entry.key(), entry.value()));
    for (Map.Entry<Bytes, Bytes> entry : stored.entrySet()) {
      if (!has(entry.getKey(), entry.getValue())) {
        return Optional.of("the map lacks " + entry);
      }
    }
    if (mirror.asMap().size() != stored.size()) {
      return Optional.of("the map has more than " + stored.keySet());
    }
    stored.values().removeIf(value -> !decodes(value));
    return stored.equals(replayed)
        ? Optional.empty()
        : Optional.of("the listener has " + replayed + ", and the store " + stored);
  }

  private boolean has(Bytes key, Bytes value) {
    try {
      return value.equals(mirror.asMap().get(key));
    } catch (KvException e) {
      return !decodes(value);
    }
  }

  @Override
  public void close() {
    mirror.close();
  }
}
