package dev.quoin.kv.jcache;

import dev.quoin.kv.internal.text.Escapes;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The shapes of the entities and collections in one cache. A shape is the digest of a mapping,
 * which {@link HibernateIntegrator} takes from Hibernate. Thread-safe.
 */
final class EntityShapes {
  /** Marks a name that two session factories map differently. */
  private static final String AMBIGUOUS = "";

  /** An application without the integrator has no shapes for any of its regions. */
  private final AtomicBoolean hasWarned;

  private final Map<String, String> shapes = new ConcurrentHashMap<>();

  /** Stands for a mapping that Hibernate has not reported, so only its writer trusts an entry. */
  private final String unknown = UUID.randomUUID().toString();

  /** Creates an empty set. The caches of one manager share {@code hasWarned}. */
  EntityShapes(AtomicBoolean hasWarned) {
    this.hasWarned = hasWarned;
  }

  /** Adds the shapes of one session factory, by the names of entities, roles and the region. */
  void addAll(Map<String, String> added) {
    added.forEach((name, shape) ->
        shapes.merge(name, shape, (first, second) -> first.equals(second) ? first : AMBIGUOUS));
  }

  /** Returns the shape to store with an entry. */
  String of(String name) {
    String shape = shapes.get(name);
    if (shape == null && !hasWarned.getAndSet(true)) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "Hibernate has not reported the mapping of "
              + Escapes.of(name)
              + ", so this process shares no cached entries of it with others, only invalidations. Use Hibernate 6.6 or 7, and let it load the services of kv-jcache's jar.");
    }
    return shape == null ? unknown : shape;
  }

  /** Returns whether this process may read an entry that was stored with a shape. */
  boolean matches(String name, String stored) {
    // The cache cannot tell which of two session factories is calling.
    return !stored.equals(AMBIGUOUS) && stored.equals(shapes.getOrDefault(name, unknown));
  }
}
