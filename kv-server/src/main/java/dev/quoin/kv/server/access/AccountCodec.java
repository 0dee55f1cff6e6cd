package dev.quoin.kv.server.access;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.List;
import java.util.Map;

/**
 * Encodes users and roles as entries of {@link Accounts#KEYSPACE}: {@code user/NAME} maps to {@code
 * {"password":"…","roles":["…"]}}, and {@code role/NAME} to {@code {"grants":["…"]}}.
 */
final class AccountCodec {
  static final String USER = "user/";
  static final String ROLE = "role/";

  private static final String PASSWORD = "password";
  private static final String ROLES = "roles";
  private static final String GRANTS = "grants";

  private AccountCodec() {}

  /** A stored user: the password hash and the names of the user's roles. */
  record User(String password, List<String> roles) {
    User without(String role) {
      return new User(password, roles.stream().filter(each -> !each.equals(role)).toList());
    }
  }

  static Bytes encode(User user) {
    return json(Map.of(PASSWORD, user.password(), ROLES, user.roles()));
  }

  static Bytes encode(List<Grant> role) {
    return json(Map.of(GRANTS, role.stream().map(Grant::toString).toList()));
  }

  private static Bytes json(Map<String, ?> fields) {
    return Bytes.utf8(ConfigValueFactory.fromMap(fields).render(ConfigRenderOptions.concise()));
  }

  /** Decodes a user. Throws DAMAGED if the value is malformed. */
  static User user(Bytes key, Bytes value) {
    try {
      Config fields = parse(value);
      return new User(fields.getString(PASSWORD), fields.getStringList(ROLES));
    } catch (ConfigException e) {
      throw damaged(key, e);
    }
  }

  /** Decodes the grants of a role. Throws DAMAGED if the value is malformed. */
  static List<Grant> role(Bytes key, Bytes value) {
    try {
      return parse(value).getStringList(GRANTS).stream().map(Grant::parse).toList();
    } catch (ConfigException | KvException e) {
      throw damaged(key, e);
    }
  }

  private static Config parse(Bytes value) {
    return ConfigFactory.parseString(
        value.toUtf8(), ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
  }

  private static KvException damaged(Bytes key, RuntimeException why) {
    // The parser's message quotes the value, which the log must not hold.
    String problem = why instanceof ConfigException.Parse ? "it is not JSON" : why.getMessage();
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "entry %s in keyspace %s is not a valid user or role: %s"
            .formatted(key.toUtf8(), Accounts.KEYSPACE, problem),
        why);
  }
}
