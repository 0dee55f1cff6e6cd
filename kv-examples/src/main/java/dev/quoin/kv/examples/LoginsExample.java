package dev.quoin.kv.examples;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Stores login sessions as JSON objects that expire after 30 minutes. */
public final class LoginsExample {
  private static final Expiry FOR_HALF_AN_HOUR = Expiry.after(Duration.ofMinutes(30));

  /**
   * A login session.
   *
   * @param user the user's name
   * @param roles the user's roles
   * @param since when the user logged in
   */
  public record Login(String user, List<String> roles, Instant since) {}

  private final TypedKeyspace<String, Login> logins;

  LoginsExample(Kv kv) {
    logins = kv.keyspace("logins").typed(Codec.utf8(), JsonCodec.of(Login.class));
  }

  void logIn(String token, Login login) {
    logins.put(token, login, FOR_HALF_AN_HOUR);
  }

  Optional<Login> who(String token) {
    return logins.get(token).map(TypedEntry::value);
  }

  Optional<Instant> until(String token) {
    return logins.expiry(token);
  }

  /** Runs the example against the given endpoints, or on an embedded store if there are none. */
  public static void main(String[] endpoints) {
    try (Kv kv =
        endpoints.length == 0
            ? EmbeddedKv.open(Path.of("logins"))
            : KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build()) {
      LoginsExample example = new LoginsExample(kv);
      example.logIn("7f3a", new Login("Alice", List.of("admin"), Instant.now()));
      System.out.println(example.who("7f3a") + " until " + example.until("7f3a"));
    }
  }
}
