package dev.quoin.kv.server.access;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
}
