package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.transport.Identity;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The users and roles of a store: entries of the keyspace {@value #KEYSPACE}, which only
 * administrators may read and write where nodes ask who calls. Changes count within a second.
 * Thread-safe; every method blocks and throws as those of {@link Keyspace}.
 */
public final class Accounts {
  /** The keyspace that has them. */
  public static final String KEYSPACE = Identity.ACCOUNTS;

  /** The role that is always there, and may do everything. */
  public static final String ADMIN = "admin";

  private static final int MAX_PASSWORD_BYTES = 1024;

  private final Keyspace keyspace;

  /** Makes the accounts of a store that is open, or of nodes. */
  public Accounts(Kv kv) {
    this.keyspace = kv.keyspace(KEYSPACE);
  }

  /**
   * Makes a user, or gives one another password and other roles.
   *
   * @throws KvException INVALID_ARGUMENT for an empty password, a name that nobody can have, and a
   *     role that there is not
   */
  public void putUser(String name, String password, Collection<String> roles) {
    Arguments.checkName("user", name);
    checkRoles(roles);
    String hash = PasswordHash.of(checked(password));
    keyspace.put(key(AccountCodec.USER, name), encoded(hash, roles));
  }

  /**
   * Gives a user other roles.
   *
   * @throws KvException NOT_FOUND if there is no such user; INVALID_ARGUMENT for a role that there
   *     is not
   */
  public void changeRoles(String name, Collection<String> roles) {
    checkRoles(roles);
    change(name, user -> new AccountCodec.User(user.password(), List.copyOf(roles)));
  }

  /**
   * Gives a user another password. Connections that he has with the old one may do nothing more.
   *
   * @throws KvException NOT_FOUND if there is no such user; INVALID_ARGUMENT for an empty password
   */
  public void changePassword(String name, String password) {
    String hash = PasswordHash.of(checked(password));
    change(name, user -> new AccountCodec.User(hash, user.roles()));
  }

  private static Bytes encoded(String hash, Collection<String> roles) {
    return AccountCodec.encode(new AccountCodec.User(hash, List.copyOf(roles)));
  }

  private void checkRoles(Collection<String> roles) {
    for (String role : roles) {
      if (!role.equals(ADMIN) && keyspace.get(key(AccountCodec.ROLE, role)).isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "role: %s (expected: admin%s)"
                .formatted(
                    role, String.join("", roles().keySet().stream().map(", "::concat).toList())));
      }
    }
  }

  /** Changes a user from what he is, whatever others change at the same time. */
  private void change(String name, UnaryOperator<AccountCodec.User> change) {
    Bytes key = key(AccountCodec.USER, name);
    boolean isDone = false;
    while (!isDone) {
      Entry entry = user(name);
      AccountCodec.User now = change.apply(AccountCodec.user(entry.key(), entry.value()));
      isDone = keyspace.compareAndSet(key, entry.version(), AccountCodec.encode(now)).isPresent();
    }
  }

  static String checked(String password) {
    int length = Bytes.utf8(password).length();
    if (length == 0 || length > MAX_PASSWORD_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "a password of %s bytes (expected: 1 to %s)".formatted(length, MAX_PASSWORD_BYTES));
    }
    return password;
  }

  private Entry user(String name) {
    return keyspace
        .get(key(AccountCodec.USER, name))
        .orElseThrow(
            () ->
                KvException.notApplied(
                    ErrorCode.NOT_FOUND,
                    "user: %s (expected: one of %s)".formatted(name, users().keySet())));
  }

  /** Removes a user; returns whether there was one. */
  public boolean removeUser(String name) {
    return keyspace.delete(key(AccountCodec.USER, name));
  }

  /** Returns the roles of all users by their names. */
  public SortedMap<String, List<String>> users() {
    SortedMap<String, List<String>> users = new TreeMap<>();
    forEach(
        AccountCodec.USER,
        (name, entry) -> users.put(name, AccountCodec.user(entry.key(), entry.value()).roles()));
    return users;
  }

  /**
   * Makes a role, or has one grant something else.
   *
   * @throws KvException INVALID_ARGUMENT for {@value #ADMIN}, and a name that nothing can have
   */
  public void putRole(String name, List<Grant> grants) {
    Arguments.checkName("role", name);
    if (name.equals(ADMIN)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "role: admin (expected: another one, as this may do all)");
    }
    keyspace.put(key(AccountCodec.ROLE, name), AccountCodec.encode(grants));
  }

  /** Removes a role, from its users too; returns whether there was one. */
  public boolean removeRole(String name) {
    users()
        .forEach(
            (user, roles) -> {
              if (roles.contains(name)) {
                change(user, had -> had.without(name));
              }
            });
    return keyspace.delete(key(AccountCodec.ROLE, name));
  }

  /** Returns what all roles but {@value #ADMIN} grant, by their names. */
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
