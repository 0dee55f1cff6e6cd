package dev.quoin.kv.server.access;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All that the roles of a user grant. Immutable. What no grant covers is not allowed. */
final class Rights {
  /** What somebody may do to whom nothing is granted. */
  static final Rights NONE = new Rights(List.of());

  private final List<Grant> grants;

  /** What may be done with all keys of all keyspaces. */
  private final Set<Permission> everywhere = EnumSet.noneOf(Permission.class);

  Rights(List<Grant> grants) {
    this.grants = List.copyOf(grants);
    for (Grant grant : grants) {
      if (grant.keyspace().equals(Grant.ANY) && grant.prefix().isEmpty()) {
        everywhere.addAll(grant.permissions());
      }
    }
  }

  boolean isAdministrator() {
    return everywhere.contains(Permission.ADMIN);
  }

  /** Returns the permission that a request needs and lacks, for people; null if it is allowed. */
  @Nullable String missing(Request request) {
    if (isForEverybody(request)) {
      return null;
    }
    if (request instanceof Request.Transact transact) {
      return Stream.concat(
              transact.checks().stream().map(Rights::asRead), transact.parts().stream())
          .map(this::missing)
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }
    String keyspace = keyspace(request);
    if (keyspace == null || keyspace.equals(Accounts.KEYSPACE)) {
      return everywhere.contains(Permission.ADMIN) ? null : "admin:" + Grant.ANY;
    }
    if (request instanceof Request.CreateKeyspace || request instanceof Request.DropKeyspace) {
      return missing(Permission.ADMIN, keyspace, request);
    }
    String missing = request.isWrite() ? missing(Permission.WRITE, keyspace, request) : null;
    return missing == null && needsRead(request)
        ? missing(Permission.READ, keyspace, request)
        : missing;
  }

  /** Whether an entry is as it was says as much of it as to read its version. */
  private static Request asRead(Check check) {
    return check instanceof Check.Unchanged one
        ? new Request.Get(one.keyspace(), one.key(), ReadOptions.DEFAULT)
        : new Request.Count(check.keyspace(), ((Check.RangeUnchanged) check).range());
  }

  /** What a client has to know to find its way, and says nothing of entries. */
  private static boolean isForEverybody(Request request) {
    return request instanceof Request.Ping
        || request instanceof Request.Describe
        || request instanceof Request.ListKeyspaces
        || request instanceof Request.GetShardMap
        || request instanceof Request.ListReplicas
        || request instanceof Request.OpenSession;
  }

  private static @Nullable String keyspace(Request request) {
    return request instanceof Request.CreateKeyspace create
        ? create.name()
        : request instanceof Request.DropKeyspace drop ? drop.name() : request.keyspace();
  }

  /** A sum, or the length of a value, says something of what was there. */
  private static boolean needsRead(Request request) {
    return !request.isWrite()
        || (request instanceof Request.Update update
            && !(update.edit() instanceof Edit.Expire || update.edit() instanceof Edit.Lease));
  }

  private @Nullable String missing(Permission permission, String keyspace, Request request) {
    return everywhere.contains(permission) || covers(permission, keyspace, request)
        ? null
        : permission.name().toLowerCase(Locale.ROOT) + ":" + keyspace;
  }

  private boolean covers(Permission permission, String keyspace, Request request) {
    if (request instanceof Request.GetAll all) {
      return all.keys().stream().allMatch(key -> covers(permission, keyspace, key));
    }
    if (request instanceof Request.Batch several) {
      return several.batch().writes().stream()
          .map(Batch.Write::key)
          .allMatch(key -> covers(permission, keyspace, key));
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
