package dev.quoin.kv.boot.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SessionIdGenerator;

/**
 * Stores sessions in a keyspace, with an index by principal. Thread-safe.
 *
 * <p>A session is one entry. Saving it merges the request's changes into that entry in a
 * transaction, which also moves it if its ID has changed and updates the index. A session that has
 * been deleted or has expired is never written again.
 */
public final class QuoinSessionRepository
    implements FindByIndexNameSessionRepository<QuoinSession> {
  /** How long an index entry outlives its session. Until then, a request need not rewrite it. */
  private static final long INDEX_SLACK_MILLIS = Duration.ofMinutes(30).toMillis();

  private final Kv kv;
  private final Keyspace keyspace;
  private final Codec<Object> codec;
  private final Duration timeout;
  private final SessionIdGenerator ids;
  private final Clock clock = Platform.system().clock();

  /**
   * Creates a repository.
   *
   * @param codec converts the attributes
   * @param timeout how long a new session lasts without access; negative for no limit
   */
  public QuoinSessionRepository(
      Kv kv, String keyspace, Codec<Object> codec, Duration timeout, SessionIdGenerator ids) {
    this.kv = kv;
    this.keyspace = kv.keyspace(keyspace);
    this.codec = codec;
    this.timeout = timeout;
    this.ids = ids;
  }

  private static Bytes sessionKey(String id) {
    return Bytes.utf8("session:").concat(ObjectKeys.of(id));
  }

  private static Bytes indexPrefix(String principal) {
    return Bytes.utf8("principal:" + ObjectKeys.digest(principal) + ":");
  }

  private static Bytes indexKey(String principal, String id) {
    return indexPrefix(principal).concat(ObjectKeys.of(id));
  }

  @Override
  public QuoinSession createSession() {
    long now = clock.wallMillis();
    QuoinSession session =
        new QuoinSession(
            null, new StoredSession(now, now, 0, null, 0, Map.of()), codec, ids, clock, this::save);
    session.setMaxInactiveInterval(timeout);
    return session;
  }

  @Override
  public void save(QuoinSession session) {
    synchronized (session) {
      String id = session.getId();
      String storedId = session.storedId();
      Function<@Nullable StoredSession, StoredSession> changes = session.changes();
      if (session.isOnlyAccessed() && tryRenew(session, changes)) {
        return;
      }
      kv.transact(
              tx -> {
                StoredSession before = storedId == null ? null : read(tx, storedId);
                return storedId != null && before == null
                    ? Optional.<StoredSession>empty()
                    : Optional.of(write(tx, storedId, before, id, changes.apply(before)));
              })
          .ifPresent(session::saved);
    }
  }

  /**
   * Stores the time of an access, unless that needs a transaction. A request that only reads should
   * not wait for the disk. If the write is lost, the session only expires sooner.
   */
  private boolean tryRenew(
      QuoinSession session, Function<@Nullable StoredSession, StoredSession> changes) {
    Bytes key = sessionKey(session.getId());
    Entry entry = keyspace.get(key).orElse(null);
    if (entry == null) {
      return false;
    }
    StoredSession before = StoredSession.decode(entry.value());
    StoredSession after = changes.apply(before);
    long now = clock.wallMillis();
    long end = end(after, now);
    boolean isStored =
        after.equals(before)
            || (!outlivesIndex(after, end)
                && StoreKeyspace.unsynced(keyspace)
                    .compareAndSet(key, entry.version(), after.encode(), expiry(now, end))
                    .isPresent());
    if (isStored) {
      session.saved(after);
    }
    return isStored;
  }

  private static long end(StoredSession session, long now) {
    return session.maxInactiveMillis() < 0 ? Long.MAX_VALUE : now + session.maxInactiveMillis();
  }

  private static boolean outlivesIndex(StoredSession session, long end) {
    return session.principal() != null && session.indexedUntilMillis() < end;
  }

  private @Nullable StoredSession read(Transaction tx, String id) {
    return tx.get(keyspace.name(), sessionKey(id))
        .map(entry -> StoredSession.decode(entry.value()))
        .orElse(null);
  }

  private StoredSession write(
      Transaction tx,
      @Nullable String oldId,
      @Nullable StoredSession before,
      String id,
      StoredSession changed) {
    StoredSession after = changed;
    if (oldId != null
        && before != null
        && !(oldId.equals(id) && Objects.equals(before.principal(), after.principal()))) {
      delete(tx, oldId, before);
      after = after.indexedUntil(0);
    }
    // The store's clock measures the times to live, so that it need not agree with this one.
    long now = clock.wallMillis();
    long end = end(after, now);
    String principal = after.principal();
    if (principal != null && outlivesIndex(after, end)) {
      after = after.indexedUntil(end == Long.MAX_VALUE ? end : end + INDEX_SLACK_MILLIS);
      tx.put(
          keyspace.name(),
          indexKey(principal, id),
          Bytes.utf8(id),
          expiry(now, after.indexedUntilMillis()));
    }
    tx.put(keyspace.name(), sessionKey(id), after.encode(), expiry(now, end));
    return after;
  }

  private static Expiry expiry(long now, long end) {
    return end == Long.MAX_VALUE
        ? Expiry.NEVER
        : Expiry.after(Duration.ofMillis(Math.max(1, end - now)));
  }

  private void delete(Transaction tx, String id, StoredSession session) {
    tx.delete(keyspace.name(), sessionKey(id));
    if (session.principal() != null) {
      tx.delete(keyspace.name(), indexKey(session.principal(), id));
    }
  }

  @Override
  public @Nullable QuoinSession findById(String id) {
    return find(id, stored -> true);
  }

  private @Nullable QuoinSession find(String id, Predicate<StoredSession> matches) {
    return keyspace
        .get(sessionKey(id))
        .map(entry -> StoredSession.decode(entry.value()))
        .filter(matches)
        .map(stored -> new QuoinSession(id, stored, codec, ids, clock, this::save))
        .filter(session -> !session.isExpired())
        .orElse(null);
  }

  @Override
  public void deleteById(String id) {
    kv.transact(tx -> {
      StoredSession session = read(tx, id);
      if (session != null) {
        delete(tx, id, session);
      }
      return true;
    });
  }

  @Override
  public Map<String, QuoinSession> findByIndexNameAndIndexValue(String index, String principal) {
    Map<String, QuoinSession> sessions = new HashMap<>();
    if (PRINCIPAL_NAME_INDEX_NAME.equals(index)) {
      new ScanIterator(keyspace, Scan.prefix(indexPrefix(principal)))
          .forEachRemaining(entry -> {
            QuoinSession session =
                find(entry.value().toUtf8(), stored -> principal.equals(stored.principal()));
            if (session != null) {
              sessions.put(session.getId(), session);
            }
          });
    }
    return sessions;
  }
}
