package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A snapshot of all users and roles. Immutable. */
final class AccountTable {
  private static final System.Logger LOG = System.getLogger(AccountTable.class.getName());

  private final List<Entry> entries;
  private final Map<String, List<Grant>> roles = new HashMap<>();
  private final Map<String, User> users = new HashMap<>();

  /** A user's password hash and the combined rights of the user's roles. */
  record User(String password, Rights rights) {}

  AccountTable(List<Entry> entries) {
    this.entries = entries;
    roles.put(Accounts.ADMIN, List.of(Grant.all()));
    Map<String, AccountCodec.User> found = new HashMap<>();
    for (Entry entry : entries) {
      String key = entry.key().toUtf8();
      try {
        if (key.startsWith(AccountCodec.ROLE)) {
          String name = key.substring(AccountCodec.ROLE.length());
          roles.putIfAbsent(name, AccountCodec.role(entry.key(), entry.value()));
        } else if (key.startsWith(AccountCodec.USER)) {
          String name = key.substring(AccountCodec.USER.length());
          found.put(name, AccountCodec.user(entry.key(), entry.value()));
        }
      } catch (KvException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0}; the entry is ignored and grants no access",
            e.getMessage());
      }
    }
    found.forEach((name, user) -> users.put(name, new User(user.password(), of(user.roles()))));
  }

  /** Returns the combined rights of some roles. Unknown roles grant nothing. */
  Rights of(Collection<String> names) {
    List<Grant> grants = new ArrayList<>();
    names.forEach(role -> grants.addAll(roles.getOrDefault(role, List.of())));
    return new Rights(grants);
  }

  @Nullable User user(String name) {
    return users.get(name);
  }

  boolean hasAdministrator() {
    return users.values().stream().anyMatch(user -> user.rights().isAdministrator());
  }

  AccountTable copy() {
    return new AccountTable(entries);
  }

  boolean isBuiltFrom(List<Entry> others) {
    return entries.equals(others);
  }

  /** Returns the stored entry with this key, even if it is malformed. */
  Optional<Entry> entry(Bytes key) {
    return entries.stream().filter(entry -> entry.key().equals(key)).findFirst();
  }

  /** Returns whether no administrator would be left after a put or, for null, a delete. */
  boolean losesLastAdministrator(Bytes key, @Nullable Bytes value) {
    return hasAdministrator() && !with(key, value).hasAdministrator();
  }

  /** Returns whether a put or delete would reduce the number of administrators. */
  boolean losesAdministrator(Bytes key, @Nullable Bytes value) {
    return with(key, value).administrators() < administrators();
  }

  private long administrators() {
    return users.values().stream().filter(user -> user.rights().isAdministrator()).count();
  }

  private AccountTable with(Bytes key, @Nullable Bytes value) {
    List<Entry> changed = new ArrayList<>(entries);
    changed.removeIf(entry -> entry.key().equals(key));
    if (value != null) {
      changed.add(new Entry(key, value, new Version(1, 0)));
    }
    return new AccountTable(changed);
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter();
    return out.list(
            entries, entry -> out.bytes(entry.key()).bytes(entry.value()).version(entry.version()))
        .finish();
  }

  static AccountTable decode(Bytes encoded) {
    int max = encoded.length();
    return new AccountTable(
        new BinaryReader(encoded, "the saved accounts")
            .list(
                "entries",
                in -> new Entry(in.bytes("key", max), in.bytes("value", max), in.version())));
  }
}
