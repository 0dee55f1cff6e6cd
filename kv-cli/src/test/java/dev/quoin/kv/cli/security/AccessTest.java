package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every verb of the client, by its wires, of callers with every right. */
class AccessTest {
  private static final Bytes KEY = Bytes.utf8("k");

  /** What a verb needs, and how it is asked for by a client. */
  private static final Map<String, Consumer<KvClient>> VERBS = new LinkedHashMap<>();

  static {
    verb("r get", client -> of(client).get(KEY));
    verb("r get all", client -> of(client).getAll(List.of(KEY, Bytes.utf8("l"))));
    verb("r scan", client -> of(client).scan(Scan.all()));
    verb("r count", client -> of(client).count(KeyRange.all()));
    verb("r expiry", client -> of(client).expiry(KEY));
    verb("w put", client -> of(client).put(KEY, KEY));
    verb("w put if absent", client -> of(client).putIfAbsent(KEY, KEY));
    verb("w delete", client -> of(client).delete(KEY));
    verb("w delete range", client -> of(client).deleteRange(KeyRange.single(KEY)));
    verb(
        "w batch",
        client -> of(client).batch(Batch.builder().put(KEY, KEY).delete(Bytes.utf8("l")).build()));
    verb("w expire", client -> of(client).expire(KEY, Expiry.after(Duration.ofHours(1))));
    verb("rw increment", client -> of(client).increment(Bytes.utf8("n"), 1));
    verb("rw append", client -> of(client).append(KEY, KEY));
    verb("a drop", client -> client.admin().dropKeyspace("default"));
    verb("a* create", client -> client.admin().createKeyspace("fresh", "", RouteRule.whole()));
    verb("a* accounts", client -> new Accounts(client).users());
  }

  @TempDir static Path directory;
  private static SecureNode node;

  private static void verb(String needsAndName, Consumer<KvClient> call) {
    VERBS.put(needsAndName, call);
  }

  private static Keyspace of(KvClient client) {
    return client.keyspace("default");
  }

  @BeforeAll
  static void start() throws Exception {
    node = SecureNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Credentials user(String name) {
    return new Credentials(name, SecureNode.PASSWORD);
  }

  /** Returns why a verb is refused, or null if it is not. */
  private static ErrorCode failure(KvClient client, String verb) {
    try {
      VERBS.get(verb).accept(client);
      return null;
    } catch (KvException e) {
      return e.code();
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void aVerbIsForThoseWhoseRolesGrantIt(TransportKind wire) {
    SecureNode.USERS.forEach(
        (user, rights) -> {
          Credentials token = Credentials.ofToken(node.token(user, Duration.ofHours(1)));
          for (Credentials caller : List.of(user(user), token)) {
            try (KvClient client = node.client(wire, caller)) {
              for (String verb : VERBS.keySet()) {
                boolean granted =
                    verb.split(" ", 2)[0].chars().allMatch(right -> rights.indexOf(right) >= 0);
                ErrorCode failure = failure(client, verb);
                assertThat(failure == ErrorCode.FORBIDDEN)
                    .as("%s of %s by %s: %s", verb, user, caller, failure)
                    .isEqualTo(!granted);
              }
            }
          }
        });
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void nobodyElseDoesAnything(TransportKind wire) {
    for (Credentials stranger : node.strangers()) {
      try (KvClient client = node.client(wire, stranger)) {
        VERBS
            .keySet()
            .forEach(
                verb ->
                    assertThat(failure(client, verb))
                        .as("%s by %s", verb, stranger)
                        .isEqualTo(ErrorCode.UNAUTHENTICATED));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void whatIsTakenAwayIsGoneOnOpenConnectionsToo(TransportKind wire) throws Exception {
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"))) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser("guest", SecureNode.PASSWORD, List.of("r"));
      try (KvClient guest = node.client(wire, user("guest"))) {
        Awaits.until("he is known", () -> failure(guest, "r get") == null);
        accounts.changeRoles("guest", List.of("w"));
        Awaits.until("no reads", () -> failure(guest, "r get") == ErrorCode.FORBIDDEN);
        assertThat(failure(guest, "w put")).isNull();
        accounts.changePassword("guest", "another");
        Awaits.until("nothing", () -> failure(guest, "w put") == ErrorCode.UNAUTHENTICATED);
      }
      accounts.removeUser("guest");
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void aClientGoesOnWithItsNextPassword(TransportKind wire) throws Exception {
    AtomicReference<Credentials> now = new AtomicReference<>(user("temp"));
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        KvClient client =
            KvClient.builder()
                .transport(wire.client(null))
                .endpoints("localhost:" + node.port(wire == TransportKind.NETTY ? "netty" : "grpc"))
                .credentials(now::get)
                .build()) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser("temp", SecureNode.PASSWORD, List.of("r"));
      Awaits.until("he is known", () -> failure(client, "r get") == null);
      now.set(new Credentials("temp", "another"));
      accounts.changePassword("temp", "another");
      Awaits.until(
          "the first one is worth nothing",
          () -> {
            assertThat(failure(client, "r get")).isNull();
            try (KvClient late = node.client(wire, user("temp"))) {
              return failure(late, "r get") == ErrorCode.UNAUTHENTICATED;
            }
          });
      assertThat(failure(client, "r get")).isNull();
      accounts.removeUser("temp");
    }
  }

  @Test
  void usersOutliveTheData() throws Exception {
    assertThat(node.talk("AUTH admin \"" + SecureNode.PASSWORD + "\"", "FLUSHALL"))
        .containsExactly("+OK", "+OK");
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"))) {
      assertThat(new Accounts(admin).users()).containsKeys("admin", "chief");
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void aTokenWith200GroupsIsAccepted(TransportKind wire) {
    try (KvClient client = node.client(wire, Credentials.ofToken(node.tokenWithManyGroups()))) {
      assertThat(failure(client, "r get")).isNull();
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void aWatchEndsWithTheRightToRead(TransportKind wire) throws Exception {
    String name = "watcher" + wire.name().toLowerCase(Locale.ROOT);
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        KvClient watcher = node.client(wire, user(name))) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser(name, SecureNode.PASSWORD, List.of("r"));
      Awaits.until("the user is known", () -> failure(watcher, "r get") == null);
      try (Watch watch = of(watcher).watch(KeyRange.single(KEY))) {
        of(admin).put(KEY, Bytes.utf8("public"));
        assertThat(watch.next(Duration.ofSeconds(20))).isPresent();
        assertThat(watch.next(Duration.ofMillis(1))).isEmpty();

        accounts.changeRoles(name, List.of("w"));
        Awaits.until("no reads", () -> failure(watcher, "r get") == ErrorCode.FORBIDDEN);
        of(admin).put(KEY, Bytes.utf8("secret"));
        assertThatThrownBy(() -> watch.next(Duration.ofSeconds(20)))
            .isInstanceOfSatisfying(
                KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
      }
      accounts.removeUser(name);
    }
    assertThat(Files.readAllLines(directory.resolve("audit.log")))
        .anyMatch(line -> line.matches(".*\"" + name + "\".*\"watch\".*FORBIDDEN.*"));
  }
}
