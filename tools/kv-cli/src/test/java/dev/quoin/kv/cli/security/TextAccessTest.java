package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Watch;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks RESP, JSON and HTTP requests for users with different permissions. */
@Tag("integration")
class TextAccessTest {
  /** The permissions that each RESP command requires. Read-modify-write commands need two. */
  private static final Map<String, String> COMMANDS =
      Map.ofEntries(
          Map.entry("GET k", "r"),
          Map.entry("MGET k l", "r"),
          Map.entry("EXISTS k", "r"),
          Map.entry("TTL k", "r"),
          Map.entry("SCAN 0", "r"),
          Map.entry("DBSIZE", "r"),
          Map.entry("STRLEN k", "r"),
          Map.entry("SET k 1", "w"),
          Map.entry("MSET k 1 l 2", "w"),
          Map.entry("DEL k", "w"),
          Map.entry("EXPIRE k 1000", "w"),
          Map.entry("INCR n", "rw"),
          Map.entry("APPEND k 1", "rw"));

  private static final Map<String, String> JSON_COMMANDS =
      Map.of(
          "{\"Get\":{\"key\":\"j\"}}", "r",
          "{\"Set\":{\"key\":\"j\",\"value\":\"1\"}}", "w",
          "{\"Remove\":{\"key\":\"j\"}}", "w");

  private static final String ENTRY = "/v1/keyspaces/default/entries/k";

  private static final Map<String, String> HTTP_REQUESTS =
      Map.of(
          "GET " + ENTRY,
          "r",
          "HEAD " + ENTRY,
          "r",
          "GET /v1/keyspaces/default/entries?limit=1",
          "r",
          "PUT " + ENTRY,
          "w",
          "DELETE " + ENTRY,
          "w",
          "POST /v1/keyspaces/default/batch",
          "w",
          "PUT /v1/keyspaces/another",
          "a*",
          "DELETE /v1/keyspaces/another",
          "a*");

  @TempDir static Path directory;
  private static SecureNode node;

  @BeforeAll
  static void start() throws Exception {
    node = SecureNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static boolean has(String rights, String required) {
    return required.chars().allMatch(right -> rights.indexOf(right) >= 0);
  }

  private static String auth(Credentials caller) {
    return "AUTH %s \"%s\"".formatted(caller.name(), caller.password());
  }

  private static List<Credentials> passwordAndToken(String user) {
    return List.of(
        new Credentials(user, SecureNode.PASSWORD),
        Credentials.ofToken(node.token(user, Duration.ofHours(1))));
  }

  @Test
  void redisCommandsRequireAuthenticationAndPermission() throws Exception {
    for (Map.Entry<String, String> user : SecureNode.USERS.entrySet()) {
      for (Credentials caller : passwordAndToken(user.getKey())) {
        for (Map.Entry<String, String> command : COMMANDS.entrySet()) {
          String answer = node.send(auth(caller), command.getKey()).get(1);
          assertThat(answer.startsWith("-NOPERM"))
              .as("%s of %s: %s", command.getKey(), user.getKey(), answer)
              .isEqualTo(!has(user.getValue(), command.getValue()));
        }
      }
    }
    for (Credentials invalid : node.invalidCredentials()) {
      // On one connection, because the node hashes a wrong password at every attempt.
      List<String> commands = new ArrayList<>(List.of(auth(invalid)));
      commands.addAll(COMMANDS.keySet());
      List<String> answers = node.send(commands.toArray(String[]::new));
      assertThat(answers.get(0))
          .as("AUTH by %s", invalid)
          .isEqualTo("-WRONGPASS invalid username-password pair or user is disabled.");
      assertThat(answers.subList(1, answers.size()))
          .as("%s by %s", commands, invalid)
          .hasSameSizeAs(COMMANDS.keySet())
          .containsOnly("-NOAUTH Authentication required.");
    }
    assertThat(node.send("GET k")).containsExactly("-NOAUTH Authentication required.");
  }

  @Test
  void jsonCommandsRequireAuthenticationAndPermission() throws Exception {
    for (Map.Entry<String, String> user : SecureNode.USERS.entrySet()) {
      for (Credentials caller : passwordAndToken(user.getKey())) {
        for (Map.Entry<String, String> line : JSON_COMMANDS.entrySet()) {
          List<String> answers = node.send(login(caller), line.getKey());
          assertThat(answers.get(0)).doesNotContain("Err");
          assertThat(answers.get(1).contains("permission denied"))
              .as("%s of %s: %s", line.getKey(), user.getKey(), answers)
              .isEqualTo(!has(user.getValue(), line.getValue()));
        }
      }
    }
    for (Credentials invalid : node.invalidCredentials()) {
      for (String line : SecureNode.requestsFor(invalid, JSON_COMMANDS.keySet())) {
        assertThat(node.send(login(invalid), line))
            .as("%s by %s", line, invalid)
            .allMatch(answer -> answer.contains("Err"));
      }
    }
  }

  private static String login(Credentials caller) {
    return "{\"Login\":{\"name\":\"%s\",\"password\":\"%s\"}}"
        .formatted(caller.name(), caller.password());
  }

  @Test
  void httpRequestsRequireAuthenticationAndPermission() throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    for (Map.Entry<String, String> user : SecureNode.USERS.entrySet()) {
      for (Credentials caller : passwordAndToken(user.getKey())) {
        for (Map.Entry<String, String> resource : HTTP_REQUESTS.entrySet()) {
          int status = status(client, resource.getKey(), caller);
          assertThat(status == 403)
              .as("%s of %s: %s", resource.getKey(), user.getKey(), status)
              .isEqualTo(!has(user.getValue(), resource.getValue()));
        }
      }
    }
    for (Credentials invalid : node.invalidCredentials()) {
      for (String resource : SecureNode.requestsFor(invalid, HTTP_REQUESTS.keySet())) {
        assertThat(status(client, resource, invalid))
            .as("%s by %s", resource, invalid)
            .isEqualTo(401);
      }
    }
  }

  private static int status(HttpClient client, String resource, Credentials caller)
      throws IOException, InterruptedException {
    String[] words = resource.split(" ", 2);
    String body = words[0].equals("POST") ? "{\"writes\":[{\"delete\":{\"key\":\"k\"}}]}" : "1";
    boolean hasBody = words[0].startsWith("P") && !words[1].endsWith("another");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + node.port("http") + words[1]))
            .method(words[0], hasBody ? BodyPublishers.ofString(body) : BodyPublishers.noBody())
            .header("Content-Type", "application/json");
    if (!caller.isNone()) {
      request.header("Authorization", caller.toHeader());
    }
    return client.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  @Test
  void pipelinedCommandsRunAsTheUserOfThePrecedingLogin() throws Exception {
    String pipeline =
        "GET p\r\nAUTH reader \"%1$s\"\r\nSET p 1\r\nHELLO 2 AUTH editor \"%1$s\"\r\nSET p 1\r\nQUIT\r\n";
    try (Socket socket = new Socket("localhost", node.port("netty"))) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(pipeline.formatted(SecureNode.PASSWORD).getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("-NOAUTH Authentication required.\r\n+OK\r\n-NOPERM ")
          .endsWith("*0\r\n+OK\r\n+OK\r\n");
    }
  }

  @Test
  void redisAuthAcceptsATokenAsThePassword() throws Exception {
    String reader = node.token("reader", Duration.ofHours(1));
    assertThat(node.send("AUTH " + reader, "DBSIZE").get(1)).startsWith(":");
    assertThat(node.send("HELLO 2 AUTH default " + reader).get(0)).startsWith("*");
    assertThat(node.send("AUTH reader " + reader)).containsExactly("+OK");
    assertThat(node.send("AUTH writer " + reader).get(0)).startsWith("-WRONGPASS");
  }

  @Test
  void auditLogRecordsOperationsButNoValuesOrCredentials() throws Exception {
    String token = node.token("reader", Duration.ofHours(1));
    String editor = auth(new Credentials("editor", SecureNode.PASSWORD));
    assertThat(node.send(editor, "SET noted hidden")).containsExactly("+OK", "+OK");
    assertThat(node.send("AUTH " + token, "SET noted hidden").get(1)).startsWith("-NOPERM");
    String log = Files.readString(directory.resolve("audit.log"));
    assertThat(log)
        .contains(
            "\"who\":\"editor\",\"client\":\"127.0.0.1\",\"what\":\"put\",\"keyspace\":\"default\",\"key\":\"noted\",\"end\":\"OK\"}")
        .contains("\"who\":\"reader\",\"client\":\"127.0.0.1\",\"what\":\"login\"")
        .contains("\"key\":\"noted\",\"end\":\"FORBIDDEN\"}")
        .doesNotContain("hidden", SecureNode.PASSWORD, token);
  }

  @Test
  void tokenOf200GroupsAuthenticatesOverRedisJsonAndHttp() throws Exception {
    Credentials caller = Credentials.ofToken(node.tokenWithManyGroups());
    assertThat(node.send("AUTH " + caller.password())).containsExactly("+OK");
    assertThat(node.send(login(caller)).get(0)).doesNotContain("Err");
    assertThat(status(HttpClient.newHttpClient(), "GET /v1/keyspaces", caller)).isEqualTo(200);
  }

  @Test
  void forbiddenMultiKeyCommandChangesNothingAndIsAudited() throws Exception {
    try (KvClient admin =
        node.client(TransportKind.NETTY, new Credentials("admin", SecureNode.PASSWORD))) {
      Accounts accounts = new Accounts(admin);
      accounts.putRole(
          "mine", List.of(Grant.parse("read:default/mine"), Grant.parse("write:default/mine")));
      accounts.putUser("narrow", SecureNode.PASSWORD, List.of("mine"));
    }
    String login = auth(new Credentials("narrow", SecureNode.PASSWORD));
    Awaits.until(() -> node.send(login, "SET mine 1").get(1).equals("+OK"));
    for (String command :
        List.of(
            "DEL mine yours",
            "UNLINK mine yours",
            "MSET mine 2 yours 2",
            "MSETNX mine2 2 yours 2",
            "RENAME mine yours",
            "FLUSHALL")) {
      assertThat(node.send(login, command, "EXISTS mine mine2", "INCRBY mine 0"))
          .as(command)
          .satisfies(answers -> assertThat(answers.get(1)).startsWith("-NOPERM"))
          .endsWith(":1", ":1");
    }
    assertThat(node.send("STRLEN mine")).containsExactly("-NOAUTH Authentication required.");
    assertThat(Files.readAllLines(directory.resolve("audit.log")))
        .anyMatch(line -> line.matches(".*narrow.*\"delete\".*\"default\".*yours.*FORBIDDEN.*"))
        .anyMatch(line -> line.matches(".*\"strlen\".*\"default\".*UNAUTHENTICATED.*"));
  }

  @Test
  void writeOnlyUserCanKeepALeaseAlive() throws Exception {
    try (KvClient writer =
            node.client(TransportKind.NETTY, new Credentials("writer", SecureNode.PASSWORD));
        KvClient reader =
            node.client(TransportKind.GRPC, new Credentials("reader", SecureNode.PASSWORD));
        Watch watch = reader.keyspace("default").watch(KeyRange.single(Bytes.utf8("leased")))) {
      try (Lease lease = writer.lease(Duration.ofSeconds(2))) {
        lease.put("default", Bytes.utf8("leased"), Bytes.utf8("1"));
        assertThat(watch.next(Duration.ofSeconds(30))).isPresent();
        assertThat(watch.next(Duration.ofMillis(2_500)))
            .as("a change within one lease period")
            .isEmpty();
        assertThat(lease.isValid()).isTrue();
      }
      assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow().value()).isEmpty();
    }
  }
}
