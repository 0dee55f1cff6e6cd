package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.transport.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Manages the users and roles of a store. They are entries of the keyspace {@value #KEYSPACE},
 * which only administrators can access when security is enabled. Changes take effect within a
 * second.
 *
 * <p>A change that would leave no administrator fails with CONDITION_FAILED, because the nodes
 * would then create the configured one again, with its first password.
 *
 * <p>Thread-safe. All methods block, and may throw the same exceptions as those of {@link
 * Keyspace}.
 */
public final class Accounts {
  /** The keyspace that stores users and roles. */
  public static final String KEYSPACE = Identity.ACCOUNTS;

  /** The built-in role that has all permissions. */
  public static final String ADMIN = "admin";

  /** The claim that is true in a token for a stored user, as opposed to a provider's subject. */
  public static final String LOCAL_USER_CLAIM = "quoin_user";

  private static final int MAX_PASSWORD_BYTES = 1024;

  private final Kv kv;
  private final Keyspace keyspace;

  /** Creates a view of the accounts in an embedded or remote store. */
  public Accounts(Kv kv) {
    this.kv = kv;
    this.keyspace = kv.keyspace(KEYSPACE);
  }

  /**
   * Creates a user, or replaces the password and roles of an existing one.
   *
   * @throws KvException INVALID_ARGUMENT if the name is invalid, the password is empty or too long,
   *     or a role does not exist
   */
  public void putUser(String name, String password, Collection<String> roles) {
    Arguments.checkName("user", name);
    checkRoles(roles);
    var user = new AccountCodec.User(PasswordHash.of(checked(password)), List.copyOf(roles));
    put(key(AccountCodec.USER, name), AccountCodec.encode(user));
  }

  /**
   * Replaces a user's roles.
   *
   * @throws KvException NOT_FOUND if the user does not exist; INVALID_ARGUMENT if a role does not
   *     exist
   */
  public void changeRoles(String name, Collection<String> roles) {
    checkRoles(roles);
    change(name, user -> new AccountCodec.User(user.password(), List.copyOf(roles)));
  }

  /**
   * Changes a user's password. Connections authenticated with the old password lose access.
   *
   * @throws KvException NOT_FOUND if the user does not exist; INVALID_ARGUMENT if the password is
   *     empty or too long
   */
  public void changePassword(String name, String password) {
    String hash = PasswordHash.of(checked(password));
    change(name, user -> new AccountCodec.User(hash, user.roles()));
  }

  private void checkRoles(Collection<String> roles) {
    for (String role : roles) {
      if (!role.equals(ADMIN) && keyspace.get(key(AccountCodec.ROLE, role)).isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "role %s does not exist (available: admin%s)"
                .formatted(
                    role, String.join("", roles().keySet().stream().map(", "::concat).toList())));
      }
    }
  }

  /** Updates a user atomically, retrying after concurrent changes. */
  private void change(String name, UnaryOperator<AccountCodec.User> change) {
    Bytes key = key(AccountCodec.USER, name);
    boolean isDone = false;
    while (!isDone) {
      Entry entry = user(name);
      AccountCodec.User now = change.apply(AccountCodec.user(entry.key(), entry.value()));
      Bytes value = AccountCodec.encode(now);
      isDone =
          demotes(key, value)
              ? demote(key, entry.version(), value)
              : keyspace.compareAndSet(key, entry.version(), value).isPresent();
    }
  }

  private void put(Bytes key, Bytes value) {
    if (!demotes(key, value) || !demote(key, null, value)) {
      keyspace.put(key, value);
    }
  }

  private boolean delete(Bytes key) {
    return demotes(key, null) ? demote(key, null, null) : keyspace.delete(key);
  }

  /** Returns whether a put or, for null, a delete would take the rights of an administrator. */
  private boolean demotes(Bytes key, @Nullable Bytes value) {
    return keyspace.get(key).isPresent() && table().losesAdministrator(key, value);
  }

  private AccountTable table() {
    List<Entry> entries = new ArrayList<>();
    forEach("", (key, entry) -> entries.add(entry));
    return new AccountTable(entries);
  }

  /**
   * Makes such a change in a transaction, so that two administrators cannot remove each other.
   * Returns false if the entry is gone, or if it does not have a version that the caller expects.
   */
  private boolean demote(Bytes key, @Nullable Version expected, @Nullable Bytes value) {
    return kv.transact(tx -> {
      AccountTable table = new AccountTable(tx.stream(KEYSPACE, Scan.all()).toList());
      if (table
          .entry(key)
          .filter(entry -> expected == null || entry.version().equals(expected))
          .isEmpty()) {
        return false;
      }
      checkAdministratorRemains(table, key, value);
      if (value == null) {
        tx.delete(KEYSPACE, key);
      } else {
        tx.put(KEYSPACE, key, value);
      }
      return true;
    });
  }

  private static void checkAdministratorRemains(
      AccountTable table, Bytes key, @Nullable Bytes value) {
    if (table.losesLastAdministrator(key, value)) {
      throw lastAdministrator();
    }
  }

  static KvException lastAdministrator() {
    return KvException.notApplied(
        ErrorCode.CONDITION_FAILED,
        "this change would remove the last administrator; first give another user the role admin");
  }

  static String checked(String password) {
    int length = Bytes.utf8(password).length();
    if (length == 0 || length > MAX_PASSWORD_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "password length: %s bytes (expected: 1 to %s)".formatted(length, MAX_PASSWORD_BYTES));
    }
    return password;
  }

  private Entry user(String name) {
    return keyspace
        .get(key(AccountCodec.USER, name))
        .orElseThrow(() ->
            KvException.notApplied(
                ErrorCode.NOT_FOUND,
                "user %s does not exist (users: %s)".formatted(name, users().keySet())));
  }

  /** Removes a user, and returns whether the user existed. */
  public boolean removeUser(String name) {
    return delete(key(AccountCodec.USER, name));
  }

  /** Returns each user's roles, by user name. */
  public SortedMap<String, List<String>> users() {
    SortedMap<String, List<String>> users = new TreeMap<>();
    forEach(
        AccountCodec.USER,
        (name, entry) -> users.put(name, AccountCodec.user(entry.key(), entry.value()).roles()));
    return users;
  }

  /**
   * Creates a role, or replaces the grants of an existing one.
   *
   * @throws KvException INVALID_ARGUMENT if the name is invalid or is {@value #ADMIN}
   */
  public void putRole(String name, List<Grant> grants) {
    Arguments.checkName("role", name);
    if (name.equals(ADMIN)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the built-in role admin cannot be changed; choose another name");
    }
    put(key(AccountCodec.ROLE, name), AccountCodec.encode(grants));
  }

  /** Removes a role and revokes it from all users. Returns whether the role existed. */
  public boolean removeRole(String name) {
    if (name.equals(ADMIN)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the built-in role admin cannot be removed");
    }
    checkAdministratorRemains(table(), key(AccountCodec.ROLE, name), null);
    users()
        .forEach((user, roles) -> {
          if (roles.contains(name)) {
            change(user, current -> current.without(name));
          }
        });
    return delete(key(AccountCodec.ROLE, name));
  }

  /** Returns the grants of each role except {@value #ADMIN}, by role name. */
  public SortedMap<String, List<Grant>> roles() {
    SortedMap<String, List<Grant>> roles = new TreeMap<>();
    forEach(
        AccountCodec.ROLE,
        (name, entry) -> roles.put(name, AccountCodec.role(entry.key(), entry.value())));
    return roles;
  }

  private void forEach(String kind, BiConsumer<String, Entry> visitor) {
    Scan next = Scan.prefix(Bytes.utf8(kind));
    while (next != null) {
      Page page = keyspace.scan(next);
      page.entries()
          .forEach(entry -> visitor.accept(entry.key().toUtf8().substring(kind.length()), entry));
      next = page.next();
    }
  }

  static Bytes key(String kind, String name) {
    return Bytes.utf8(kind + name);
  }
}
