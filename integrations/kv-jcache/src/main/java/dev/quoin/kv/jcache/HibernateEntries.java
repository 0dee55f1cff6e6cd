package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Hides Hibernate's entities, collections, natural IDs and query results from a process that maps
 * their entities differently. Hibernate caches properties by position, so that process would read
 * them into the wrong fields. The keys stay the same, so all processes share their locks and
 * invalidations. Thread-safe.
 *
 * <p>Such a value is stored with the {@linkplain EntityShapes shape} of its entity:
 *
 * <pre>
 * stream header, TC_RESET | substitute | format, entity, shape, value | offset of the format
 * </pre>
 *
 * <p>A reader with another shape deserializes these bytes as they are, and so gets the substitute.
 * So does a release of Quoin that knows no shapes. The substitute is {@link Unreadable}, except in
 * a read-write region: there an absent entry would let a transaction that loaded the row before its
 * last update cache the old state. It is then a released soft lock, which only a later transaction
 * may replace.
 */
final class HibernateEntries {
  private static final int FORMAT = 1;
  private static final int STREAM_HEADER_BYTES = 4;

  /** A reader skips the reset, with which no other value begins. */
  private static final Bytes START =
      Bytes.copyOf(new byte[] {(byte) 0xAC, (byte) 0xED, 0, 5, 0x79});

  /** The header, TC_OBJECT, TC_CLASSDESC and a length precede the class of a serialized object. */
  private static final int CLASS_NAME_OFFSET = STREAM_HEADER_BYTES + 4;

  private static final String KEYS = "org.hibernate.cache.internal.";
  private static final Bytes KEYS_UTF8 = Bytes.utf8(KEYS);
  private static final String LOCKABLES =
      "org.hibernate.cache.spi.support.AbstractReadWriteAccess$";
  private static final String ITEM = LOCKABLES + "Item";
  private static final String LOCK = LOCKABLES + "SoftLockImpl";
  private static final String ENTITY = "org.hibernate.cache.spi.entry.StandardCacheEntryImpl";
  private static final String QUERY_RESULT = KEYS + "QueryResultsCacheImpl$CacheItem";
  private static final String COLLECTION = "org.hibernate.cache.spi.entry.CollectionCacheEntry";

  /** The owner of the substitutes' locks, which is none of Hibernate's. */
  private static final UUID NO_OWNER = new UUID(0, 0);

  private final String region;
  private final SerializationCodec codec;
  private final EntityShapes shapes;

  HibernateEntries(String region, SerializationCodec codec, EntityShapes shapes) {
    this.region = region;
    this.codec = codec;
    this.shapes = shapes;
  }

  EntityShapes shapes() {
    return shapes;
  }

  /** Returns whether a value is the lock or versioned item of a read-write region. */
  static boolean isLockable(Object value) {
    return value.getClass().getName().startsWith(LOCKABLES);
  }

  /** Serializes any value, with a shape if it needs one. */
  Bytes encode(Object key, Object value) {
    Bytes plain = codec.encode(value);
    String entity = entityOf(key, value);
    if (entity == null) {
      return plain;
    }
    Bytes substitute = is(value, ITEM) ? codec.encode(releasedLock(value)) : Unreadable.VALUE;
    Bytes front = START.concat(substitute.slice(STREAM_HEADER_BYTES, substitute.length()));
    Bytes body =
        new BinaryWriter().octet(FORMAT).text(entity).text(shapes.of(entity)).bytes(plain).finish();
    return front
        .concat(body)
        .concat(Bytes.copyOf(ByteBuffer.allocate(Integer.BYTES).putInt(front.length()).array()));
  }

  /** Deserializes a value, or its substitute if it was written for another shape. */
  Object decode(Bytes stored) {
    if (stored.startsWith(START)) {
      int end = stored.length() - Integer.BYTES;
      int offset = stored.slice(end, stored.length()).asByteBuffer().getInt();
      if (offset > 0 && offset < end && stored.byteAt(offset) == FORMAT) {
        BinaryReader in = new BinaryReader(stored.slice(offset + 1, end), "cached entity");
        String entity = in.text("entity", in.remaining());
        if (shapes.matches(entity, in.text("shape", in.remaining()))) {
          return codec.decode(in.bytes("value", in.remaining()));
        }
      }
    }
    return codec.decode(stored);
  }

  /**
   * Like {@link #decode}, but also replaces a value that was stored without the shape that it
   * needs. Returns null if the entry counts as absent.
   */
  @Nullable Object read(Bytes key, Bytes stored) {
    Object value = decode(stored);
    boolean lacksShape =
        !stored.startsWith(START)
            && entityOf(isHibernateKey(key) ? codec.decode(key) : key, value) != null;
    if (!lacksShape) {
      return value;
    }
    return is(value, ITEM) ? releasedLock(value) : null;
  }

  /** Spares other caches the cost of deserializing their keys. */
  private static boolean isHibernateKey(Bytes key) {
    return key.length() > CLASS_NAME_OFFSET
        && key.slice(CLASS_NAME_OFFSET, key.length()).startsWith(KEYS_UTF8);
  }

  /** Returns the entity or role whose mapping gives a value its meaning, or null if none does. */
  private @Nullable String entityOf(Object key, Object value) {
    if (is(value, LOCK)) {
      return null;
    } else if (is(value, QUERY_RESULT)) {
      return EntityShapes.QUERY_RESULTS;
    }
    Object content = is(value, ITEM) ? field(value, "value") : value;
    boolean hasEntityKey = key.getClass().getName().startsWith(KEYS);
    // A key names only the root of an entity's hierarchy, so the value's own name comes first.
    if (is(content, ENTITY)) {
      return (String) field(content, "subclass");
    } else if (hasEntityKey) {
      return content instanceof HashMap<?, ?> structured
              && structured.get("_subclass") instanceof String entity
              && structured.containsKey("_version")
          ? entity
          : (String)
              field(key, is(key, KEYS + "NaturalIdCacheKey") ? "entityName" : "entityOrRoleName");
    }
    // With plain IDs as keys, only the region can name the entity.
    return is(value, ITEM) || is(content, COLLECTION) ? region : null;
  }

  private static boolean is(Object object, String className) {
    return object.getClass().getName().equals(className);
  }

  /** Returns a lock that was released, and timed out, when the item was cached. */
  private static Object releasedLock(Object item) {
    Object timestamp = field(item, "timestamp");
    try {
      Class<?> type = Class.forName(LOCK, true, item.getClass().getClassLoader());
      Constructor<?> constructor =
          type.getDeclaredConstructor(long.class, UUID.class, long.class, Object.class);
      constructor.setAccessible(true);
      Object lock = constructor.newInstance(timestamp, NO_OWNER, 0L, null);
      type.getMethod("unlock", long.class).invoke(lock, timestamp);
      return lock;
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  private static Object field(Object object, String name) {
    try {
      Field field = object.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return Objects.requireNonNull(field.get(object), name);
    } catch (ReflectiveOperationException e) {
      throw unsupported(e);
    }
  }

  private static KvException unsupported(ReflectiveOperationException cause) {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "cannot cache the entries of this version of Hibernate; use Hibernate 6 or 7: " + cause,
        cause);
  }
}
