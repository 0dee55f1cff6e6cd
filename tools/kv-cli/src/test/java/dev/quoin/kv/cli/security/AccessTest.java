package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks each client operation on each transport for users with different permissions. */
@Tag("integration")
class AccessTest {
  private static final Bytes KEY = Bytes.utf8("k");

  /** Operations by label. The first word of a label lists the permissions it requires. */
  private static final Map<String, Consumer<KvClient>> OPERATIONS = new LinkedHashMap<>();

  static {
    operation("r get", client -> keyspace(client).get(KEY));
    operation("r get all", client -> keyspace(client).getAll(List.of(KEY, Bytes.utf8("l"))));
    operation("r scan", client -> keyspace(client).scan(Scan.all()));
    operation("r count", client -> keyspace(client).count(KeyRange.all()));
    operation("r expiry", client -> keyspace(client).expiry(KEY));
    operation("w put", client -> keyspace(client).put(KEY, KEY));
    operation("w put if absent", client -> keyspace(client).putIfAbsent(KEY, KEY));
    operation("w delete", client -> keyspace(client).delete(KEY));
    operation("w delete range", client -> keyspace(client).deleteRange(KeyRange.single(KEY)));
    operation(
        "w batch",
        client ->
            keyspace(client).batch(Batch.builder().put(KEY, KEY).delete(Bytes.utf8("l")).build()));
    operation(
        "w expire", client -> keyspace(client).expire(KEY, Expiry.after(Duration.ofHours(1))));
    operation("rw increment", client -> keyspace(client).increment(Bytes.utf8("n"), 1));
    operation("rw append", client -> keyspace(client).append(KEY, KEY));
    operation("a drop", client -> client.admin().dropKeyspace("default"));
    operation("a* create", client -> client.admin().createKeyspace("fresh", "", RouteRule.whole()));
    operation("a* accounts", client -> new Accounts(client).users());
  }

  @TempDir static Path directory;
  private static SecureNode node;

  private static void operation(String label, Consumer<KvClient> call) {
    OPERATIONS.put(label, call);
  }

  private static Keyspace keyspace(KvClient client) {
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

  /** Runs an operation and returns its error code, or null if it succeeds. */
  private static ErrorCode failure(KvClient client, String operation) {
    try {
      OPERATIONS.get(operation).accept(client);
      return null;
    } catch (KvException e) {
      return e.code();
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void operationIsForbiddenUnlessARoleOfTheUserGrantsIt(TransportKind kind) {
    SecureNode.USERS.forEach((user, rights) -> {
      Credentials token = Credentials.ofToken(node.token(user, Duration.ofHours(1)));
      for (Credentials caller : List.of(user(user), token)) {
        try (KvClient client = node.client(kind, caller)) {
          for (String operation : OPERATIONS.keySet()) {
            boolean granted =
                operation.split(" ", 2)[0].chars().allMatch(right -> rights.indexOf(right) >= 0);
            ErrorCode failure = failure(client, operation);
            assertThat(failure == ErrorCode.FORBIDDEN)
                .as("%s of %s by %s: %s", operation, user, caller, failure)
                .isEqualTo(!granted);
          }
        }
      }
    });
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void everyOperationFailsWithoutValidCredentials(TransportKind kind) {
    for (Credentials invalid : node.invalidCredentials()) {
      try (KvClient client = node.client(kind, invalid)) {
        SecureNode.requestsFor(invalid, OPERATIONS.keySet())
            .forEach(operation ->
                assertThat(failure(client, operation))
                    .as("%s by %s", operation, invalid)
                    .isEqualTo(ErrorCode.UNAUTHENTICATED));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void roleAndPasswordChangesApplyToOpenConnections(TransportKind kind) throws Exception {
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"))) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser("guest", SecureNode.PASSWORD, List.of("r"));
      try (KvClient guest = node.client(kind, user("guest"))) {
        Awaits.until("the user to exist", () -> failure(guest, "r get") == null);
        accounts.changeRoles("guest", List.of("w"));
        Awaits.until("reads to be forbidden", () -> failure(guest, "r get") == ErrorCode.FORBIDDEN);
        assertThat(failure(guest, "w put")).isNull();
        accounts.changePassword("guest", "another");
        Awaits.until(
            "the old password to be rejected",
            () -> failure(guest, "w put") == ErrorCode.UNAUTHENTICATED);
      }
      accounts.removeUser("guest");
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void clientKeepsWorkingAfterPasswordRotation(TransportKind kind) throws Exception {
    AtomicReference<Credentials> credentials = new AtomicReference<>(user("temp"));
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        KvClient client =
            KvClient.builder()
                .transport(kind.client(null))
                .endpoints("localhost:" + node.port(kind == TransportKind.NETTY ? "netty" : "grpc"))
                .credentials(credentials::get)
                .build()) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser("temp", SecureNode.PASSWORD, List.of("r"));
      Awaits.until("the user to exist", () -> failure(client, "r get") == null);
      credentials.set(new Credentials("temp", "another"));
      accounts.changePassword("temp", "another");
      Awaits.until(
          "the old password to be rejected",
          () -> {
            assertThat(failure(client, "r get")).isNull();
            try (KvClient late = node.client(kind, user("temp"))) {
              return failure(late, "r get") == ErrorCode.UNAUTHENTICATED;
            }
          });
      assertThat(failure(client, "r get")).isNull();
      accounts.removeUser("temp");
    }
  }

  @Test
  void prefixGrantOnLocksCoversOnlyTheTenantsOwnLocks() throws Exception {
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        KvClient shop = node.client(TransportKind.NETTY, user("shop"))) {
      Accounts accounts = new Accounts(admin);
      accounts.putRole("shop", List.of(Grant.parse("read,write:locks/lock:{shop-")));
      accounts.putUser("shop", SecureNode.PASSWORD, List.of("shop"));
      Awaits.until("the user to exist", () -> failure(shop, "r get") == ErrorCode.FORBIDDEN);
      try (Lease lease = shop.lease(Duration.ofMinutes(1));
          Lease rival = shop.lease(Duration.ofMinutes(1))) {
        CompletableFuture<Hold> waiter;
        long token;
        try (Hold hold = lease.lock("shop-orders").tryLock().orElseThrow()) {
          token = hold.token();
          waiter =
              CompletableFuture.supplyAsync(
                  () -> rival.lock("shop-orders").lock(Duration.ofMinutes(1)));
          Awaits.until(() ->
              admin.keyspace("locks").count(KeyRange.prefix(Bytes.utf8("lock:{shop-orders}/")))
                  == 2);
        }
        assertThat(waiter.join().token()).isGreaterThan(token);
        assertThatThrownBy(() -> lease.lock("pay-run").tryLock())
            .hasMessageContaining("permission denied");
        assertThatThrownBy(() -> shop.keyspace("locks").deleteRange(KeyRange.all()))
            .hasMessageContaining("permission denied");
      }
      accounts.removeUser("shop");
    }
  }

  @Test
  void redisFlushAllKeepsUserAccountsAndLocks() throws Exception {
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        Lease first = admin.lease(Duration.ofMinutes(1));
        Lease second = admin.lease(Duration.ofMinutes(1))) {
      assertThat(first.lock("import").tryLock()).isPresent();
      assertThat(node.send("AUTH admin \"" + SecureNode.PASSWORD + "\"", "FLUSHALL"))
          .containsExactly("+OK", "+OK");
      assertThat(second.lock("import").tryLock()).isEmpty();
      assertThat(new Accounts(admin).users()).containsKeys("admin", "chief");
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void clientAuthenticatesWithATokenOf200Groups(TransportKind kind) {
    try (KvClient client = node.client(kind, Credentials.ofToken(node.tokenWithManyGroups()))) {
      assertThat(failure(client, "r get")).isNull();
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void watchFailsAndIsAuditedWhenReadPermissionIsRevoked(TransportKind kind) throws Exception {
    String name = "watcher" + kind.name().toLowerCase(Locale.ROOT);
    try (KvClient admin = node.client(TransportKind.NETTY, user("admin"));
        KvClient watcher = node.client(kind, user(name))) {
      Accounts accounts = new Accounts(admin);
      accounts.putUser(name, SecureNode.PASSWORD, List.of("r"));
      Awaits.until("the user to exist", () -> failure(watcher, "r get") == null);
      try (Watch watch = keyspace(watcher).watch(KeyRange.single(KEY))) {
        keyspace(admin).put(KEY, Bytes.utf8("public"));
        assertThat(watch.next(Duration.ofSeconds(20))).isPresent();
        assertThat(watch.next(Duration.ofMillis(1))).isEmpty();

        accounts.changeRoles(name, List.of("w"));
        Awaits.until(
            "reads to be forbidden", () -> failure(watcher, "r get") == ErrorCode.FORBIDDEN);
        keyspace(admin).put(KEY, Bytes.utf8("secret"));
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
