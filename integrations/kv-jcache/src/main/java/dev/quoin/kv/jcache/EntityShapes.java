package dev.quoin.kv.jcache;

import dev.quoin.kv.internal.text.Escapes;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The shapes of the entities and collections in one cache. A shape is the digest of a mapping,
 * which {@link HibernateIntegrator} takes from Hibernate. Thread-safe.
 */
final class EntityShapes {
  /** Marks a name that two session factories map differently. */
  private static final String AMBIGUOUS = "";

  /** The name of every query's result, which can hold any entity. No entity has such a name. */
  static final String QUERY_RESULTS = "query results";

  /** What the caches of one manager share. Hibernate creates a query's region at its first use. */
  static final class Shared {
    /** An application without the integrator has no shapes for any of its regions. */
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** The digest of all mappings of each session factory that caches queries. */
    private final Set<String> factories = new ConcurrentSkipListSet<>();
  }

  private final Shared shared;

  private final Map<String, String> shapes = new ConcurrentHashMap<>();

  /** Stands for a mapping that Hibernate has not reported, so only its writer trusts an entry. */
  private final String unknown = UUID.randomUUID().toString();

  EntityShapes(Shared shared) {
    this.shared = shared;
  }

  /** Adds the digest of all mappings of a session factory, for all caches of the manager. */
  void addFactory(String digest) {
    shared.factories.add(digest);
  }

  /** Adds the shapes of one session factory, by the names of entities, roles and the region. */
  void addAll(Map<String, String> added) {
    added.forEach((name, shape) ->
        shapes.merge(name, shape, (first, second) -> first.equals(second) ? first : AMBIGUOUS));
  }

  /** Returns the shape to store with an entry. */
  String of(String name) {
    String shape = find(name);
    if (shape == null && !shared.hasWarned.getAndSet(true)) {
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
    return !stored.equals(AMBIGUOUS)
        && stored.equals(Objects.requireNonNullElse(find(name), unknown));
  }

  private @Nullable String find(String name) {
    return name.equals(QUERY_RESULTS) && !shared.factories.isEmpty()
        ? String.join(" ", shared.factories)
        : shapes.get(name);
  }
}
