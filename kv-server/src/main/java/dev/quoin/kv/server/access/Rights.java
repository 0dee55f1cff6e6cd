package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.ExpiryRead;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.OpenSnapshot.Part;
import dev.quoin.kv.spi.message.RequestType;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The combined grants of a user's roles. Anything that no grant covers is denied. Immutable. */
final class Rights {
  static final Rights NONE = new Rights(List.of());

  private final List<Grant> grants;

  /** The permissions that apply to all keys in all keyspaces. */
  private final Set<Permission> global = EnumSet.noneOf(Permission.class);

  Rights(List<Grant> grants) {
    this.grants = List.copyOf(grants);
    for (Grant grant : grants) {
      if (grant.keyspace().equals(Grant.ANY) && grant.prefix().isEmpty()) {
        global.addAll(grant.permissions());
      }
    }
  }

  boolean isAdministrator() {
    return global.contains(Permission.ADMIN);
  }

  boolean mayCreate(String keyspace) {
    for (Grant grant : grants) {
      if (grant.covers(Permission.WRITE, keyspace) || grant.covers(Permission.ADMIN, keyspace)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a permission that the request needs and the user lacks, or null if it is allowed. */
  @Nullable String missing(Request request) {
    return switch (request.type().access()) {
      case ANY_USER -> null;
      case ADMIN -> missingAdmin();
      case KEYSPACE_ADMIN -> missing(Permission.ADMIN, request);
      case READ -> missing(Permission.READ, request);
      case READ_SOME ->
          parts(request).stream()
              .filter(part -> readable(part).isEmpty())
              .map(part -> missing(asRead(part)))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      case WRITE -> {
        String write = missing(Permission.WRITE, request);
        yield write == null && revealsValue(request) ? missing(Permission.READ, request) : write;
      }
      case OF_PARTS ->
          Stream.concat(checks(request).map(Rights::asRead), request.subrequests().stream())
              .map(this::missing)
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
    };
  }

  /**
   * Returns a request for only the readable keys, so that the user can neither lock others nor
   * learn of their changes.
   */
  Request readable(Request request) {
    List<Part> parts = parts(request).stream().flatMap(part -> readable(part).stream()).toList();
    return switch (request) {
      case Request.Revalidate it ->
          new Request.Revalidate(it.name(), parts.stream().map(Part::range).toList(), it.token());
      case Request.OpenSnapshot open -> new Request.OpenSnapshot(parts, open.lifetimeMillis());
      default -> throw new IllegalArgumentException("cannot narrow " + request.type().label());
    };
  }

  private static List<Part> parts(Request request) {
    return switch (request) {
      case Request.Revalidate it when it.ranges().isEmpty() ->
          List.of(new Part(it.name(), KeyRange.all()));
      case Request.Revalidate it ->
          it.ranges().stream().map(range -> new Part(it.name(), range)).toList();
      case Request.OpenSnapshot open -> open.parts();
      default -> throw new IllegalArgumentException("cannot narrow " + request.type().label());
    };
  }

  private List<Part> readable(Part part) {
    if (missing(asRead(part)) == null) {
      return List.of(part);
    }
    return grants.stream()
        .map(grant -> new Part(part.keyspace(), grant.within(part.range())))
        .filter(each -> !each.range().isEmpty() && missing(asRead(each)) == null)
        .distinct()
        .toList();
  }

  private static Request asRead(Part part) {
    return new Request.Count(part.keyspace(), part.range());
  }

  private @Nullable String missingAdmin() {
    return isAdministrator() ? null : "admin:" + Grant.ANY;
  }

  private static Stream<Check> checks(Request request) {
    return request instanceof Request.Transact transaction
        ? transaction.checks().stream()
        : Stream.empty();
  }

  /** Returns the equivalent read: checks reveal an entry's version, or a counter's value. */
  private static Request asRead(Check check) {
    return check instanceof Check.OfKey one
        ? new Request.Get(one.keyspace(), one.key(), ReadOptions.DEFAULT)
        : new Request.Count(check.keyspace(), ((Check.RangeUnchanged) check).range());
  }

  private static boolean revealsValue(Request write) {
    return write instanceof Request.Update update
        && (Edit.Type.of(update.edit()).revealsValue() || update.edit().equals(ExpiryRead.EDIT));
  }

  private @Nullable String missing(Permission permission, Request request) {
    String keyspace = request.namedKeyspace();
    if (keyspace == null || keyspace.equals(Accounts.KEYSPACE)) {
      return missingAdmin();
    }
    return global.contains(permission) || covers(permission, keyspace, request)
        ? null
        : permission.name().toLowerCase(Locale.ROOT) + ":" + keyspace;
  }

  private boolean covers(Permission permission, String keyspace, Request request) {
    if (request.type().scope() == RequestType.Scope.KEYS) {
      // Even an empty batch creates its keyspace.
      return (!request.isWrite() || mayCreate(keyspace))
          && request.keys().stream().allMatch(key -> covers(permission, keyspace, key));
    }
    Bytes key = request.key();
    if (key != null) {
      return covers(permission, keyspace, key);
    }
    KeyRange range = request.range();
    for (Grant grant : grants) {
      if (range == null
          ? grant.covers(permission, keyspace) && grant.prefix().isEmpty()
          : grant.covers(permission, keyspace, range)) {
        return true;
      }
    }
    return false;
  }

  private boolean covers(Permission permission, String keyspace, Bytes key) {
    for (Grant grant : grants) {
      if (grant.covers(permission, keyspace, key)) {
        return true;
      }
    }
    return false;
  }
}
