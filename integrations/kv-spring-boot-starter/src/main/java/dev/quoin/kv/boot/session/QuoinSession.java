package dev.quoin.kv.boot.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Clock;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/**
 * One request's view of a session. It records what the request changes, so that saving it does not
 * undo the changes of concurrent requests. Thread-safe.
 */
public final class QuoinSession implements Session {
  private static final Logger LOG = System.getLogger(QuoinSession.class.getName());

  /** The attributes from which Spring Session derives the principal. */
  private static final Set<String> PRINCIPAL_ATTRIBUTES =
      Set.of(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "SPRING_SECURITY_CONTEXT");

  private static final String DESTRUCTION_CALLBACK =
      "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

  /** Longer intervals count as this, so that adding one to a time cannot overflow. */
  private static final Duration MAX_INTERVAL = Duration.ofDays(365_000);

  private final Codec<Object> codec;
  private final SessionIdGenerator ids;
  private final Clock clock;
  private final Consumer<QuoinSession> saver;

  /** The attributes that have been read or set; null for one that is absent. */
  private final Map<String, @Nullable Object> decoded = new HashMap<>();

  private final Set<String> changed = new HashSet<>();
  private StoredSession stored;
  private String id;

  /** The ID under which the session is stored, or null if it is new. */
  private @Nullable String storedId;

  private long accessedMillis;
  private long maxInactiveMillis;
  private boolean isMaxInactiveChanged;

  QuoinSession(
      @Nullable String storedId,
      StoredSession stored,
      Codec<Object> codec,
      SessionIdGenerator ids,
      Clock clock,
      Consumer<QuoinSession> saver) {
    this.saver = saver;
    this.storedId = storedId;
    this.id = storedId == null ? ids.generate() : storedId;
    this.stored = stored;
    this.codec = codec;
    this.ids = ids;
    this.clock = clock;
    this.accessedMillis = stored.accessedMillis();
    this.maxInactiveMillis = stored.maxInactiveMillis();
  }

  synchronized @Nullable String storedId() {
    return storedId;
  }

  /** Returns whether the session is stored, and this view has changed at most its access time. */
  synchronized boolean isOnlyAccessed() {
    return id.equals(storedId) && changed.isEmpty() && !isMaxInactiveChanged;
  }

  /**
   * Returns a function that applies this view's changes to the stored session, or to null for a new
   * one.
   */
  synchronized Function<@Nullable StoredSession, StoredSession> changes() {
    Map<String, @Nullable Bytes> encoded = new HashMap<>();
    for (String name : changed) {
      Object value = decoded.get(name);
      encoded.put(name, value == null ? null : encode(name, value));
    }
    boolean setsPrincipal = !Collections.disjoint(changed, PRINCIPAL_ATTRIBUTES);
    String principal =
        setsPrincipal
            ? new PrincipalNameIndexResolver<QuoinSession>().resolveIndexValueFor(this)
            : null;
    return current -> {
      StoredSession base = current == null ? stored : current;
      Map<String, Bytes> attributes = new HashMap<>(base.attributes());
      encoded.forEach((name, value) -> attributes.compute(name, (same, old) -> value));
      return new StoredSession(
          base.createdMillis(),
          current == null ? accessedMillis : Math.max(base.accessedMillis(), accessedMillis),
          isMaxInactiveChanged ? maxInactiveMillis : base.maxInactiveMillis(),
          setsPrincipal ? principal : base.principal(),
          base.indexedUntilMillis(),
          attributes);
    };
  }

  /**
   * Omits an exception that cannot be stored, such as a failed login with any library's cause, and
   * likewise the destruction callback of a session-scoped bean. Spring Session does not run that
   * when a session ends, and it is not trusted because it calls a method that the data names.
   */
  private @Nullable Bytes encode(String name, Object value) {
    try {
      return codec.encode(value);
    } catch (KvException e) {
      if (name.startsWith(DESTRUCTION_CALLBACK)) {
        return null;
      } else if (!(value instanceof Throwable)) {
        throw e;
      }
      LOG.log(
          Level.WARNING,
          "Cannot store the session attribute " + Escapes.of(name + ": " + e.getMessage()));
      return null;
    }
  }

  synchronized void saved(StoredSession current) {
    stored = current;
    storedId = id;
    changed.clear();
    isMaxInactiveChanged = false;
  }

  @Override
  public synchronized String getId() {
    return id;
  }

  /** Moves a stored session at once, so that an invalidation in the same request deletes it. */
  @Override
  public synchronized String changeSessionId() {
    id = ids.generate();
    if (storedId != null) {
      saver.accept(this);
    }
    return id;
  }

  /**
   * Returns null also for an attribute that cannot be decoded, for example because its class has
   * changed.
   */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // As Session declares it.
  public synchronized <T> @Nullable T getAttribute(String name) {
    Bytes bytes = stored.attributes().get(name);
    if (bytes != null && !decoded.containsKey(name)) {
      try {
        decoded.put(name, codec.decode(bytes));
      } catch (RuntimeException e) {
        LOG.log(
            Level.WARNING,
            "Cannot decode the session attribute "
                + Escapes.of(name + ", so it counts as absent: " + e));
        decoded.put(name, null);
      }
    }
    return (T) decoded.get(name);
  }

  @Override
  public synchronized Set<String> getAttributeNames() {
    Set<String> names = new HashSet<>(stored.attributes().keySet());
    names.addAll(changed);
    names.removeIf(name -> getAttribute(name) == null);
    return names;
  }

  @Override
  public synchronized void setAttribute(String name, @Nullable Object value) {
    decoded.put(name, value);
    changed.add(name);
  }

  @Override
  public void removeAttribute(String name) {
    setAttribute(name, null);
  }

  @Override
  public synchronized Instant getCreationTime() {
    return Instant.ofEpochMilli(stored.createdMillis());
  }

  @Override
  public synchronized void setLastAccessedTime(Instant time) {
    accessedMillis = time.toEpochMilli();
  }

  @Override
  public synchronized Instant getLastAccessedTime() {
    return Instant.ofEpochMilli(accessedMillis);
  }

  @Override
  public synchronized void setMaxInactiveInterval(Duration interval) {
    maxInactiveMillis =
        interval.isNegative()
            ? -1_000
            : (interval.compareTo(MAX_INTERVAL) < 0 ? interval : MAX_INTERVAL).toMillis();
    isMaxInactiveChanged = true;
  }

  @Override
  public synchronized Duration getMaxInactiveInterval() {
    return Duration.ofMillis(maxInactiveMillis);
  }

  @Override
  public synchronized boolean isExpired() {
    return maxInactiveMillis >= 0 && clock.wallMillis() - accessedMillis >= maxInactiveMillis;
  }
}
