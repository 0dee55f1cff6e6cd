package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/** A node with authentication enabled and one user for each set of permissions. */
final class SecureNode implements AutoCloseable {
  static final String PASSWORD = "sesame, open";

  /** Each user's permissions in the default keyspace: read (r), write (w) and admin (a). */
  static final Map<String, String> USERS =
      Map.of("reader", "r", "writer", "w", "editor", "rw", "chief", "rwa", "stranger", "");

  private final Node node;
  private final TokenSigner signer;

  private SecureNode(Node node, TokenSigner signer) {
    this.node = node;
    this.signer = signer;
  }

  /** Starts a node without the {@link #USERS}, whose passwords are slow to hash. */
  static SecureNode withoutUsers(Path directory, Platform platform) throws Exception {
    TokenSigner.createKey(directory, false);
    String text =
        """
        quoin.store.data = "%1$s/store"
        quoin.security {
          enabled = true, administrator.password = "%2$s"
          audit.file = "%1$s/audit.log", tokens.keys = "%1$s/token.pem"
        }
        quoin.listeners {
          netty { transport = netty, endpoint = "localhost:0" }
          grpc { transport = grpc, endpoint = "localhost:0" }
          http { transport = http, endpoint = "localhost:0" }
        }
        """
            .formatted(directory, PASSWORD);
    NodeParts parts = TestNodes.parts(platform);
    Node started = Node.start(NodeConfig.parse(text, "test", Map.of()), parts);
    return new SecureNode(started, TokenSigner.read(TokenSigner.keyIn(directory)));
  }

  static SecureNode start(Path directory) throws Exception {
    SecureNode secure = withoutUsers(directory, Platform.system());
    Awaits.until(
        "the administrator to exist",
        () -> secure.send("AUTH admin \"" + PASSWORD + "\"").get(0).equals("+OK"));
    try (KvClient admin = secure.client(TransportKind.NETTY, new Credentials("admin", PASSWORD))) {
      Accounts accounts = new Accounts(admin);
      accounts.putRole("r", List.of(Grant.parse("read:default")));
      accounts.putRole("w", List.of(Grant.parse("write:default")));
      accounts.putRole("a", List.of(Grant.parse("admin:default")));
      for (Map.Entry<String, String> user : USERS.entrySet()) {
        List<String> roles = user.getValue().chars().mapToObj(Character::toString).toList();
        accounts.putUser(user.getKey(), PASSWORD, roles);
      }
    }
    String login = "AUTH chief \"" + PASSWORD + "\"";
    Awaits.until(
        "the roles to take effect", () -> secure.send(login, "GET k").get(1).startsWith("$"));
    // Accounts take effect asynchronously, and the users were created in no fixed order.
    for (String user : USERS.keySet()) {
      String auth = "AUTH " + user + " \"" + PASSWORD + "\"";
      Awaits.until("the node to accept " + user, () -> secure.send(auth).get(0).equals("+OK"));
    }
    return secure;
  }

  int port(String listener) {
    return node.endpoints().get(listener).port();
  }

  KvClient client(TransportKind kind, Credentials caller) {
    String endpoint = String.valueOf(node.endpoints().get(kind.name().toLowerCase(Locale.ROOT)));
    return KvClient.builder()
        .transport(kind.client(null))
        .endpoints(endpoint)
        .retry(RetryOptions.defaults().attempts(1))
        .credentials(() -> caller)
        .build();
  }

  /** Returns a token without roles of its own, so that the user's stored roles apply. */
  String token(String user, Duration validity) {
    return signer.sign(user, List.of(), validity, "quoin", "quoin");
  }

  String adminToken(Duration validity) {
    return signer.sign("ann", List.of("admin"), validity, "quoin", "quoin");
  }

  /** Returns a token that grants reading, and lists 200 groups as an identity provider does. */
  String tokenWithManyGroups() {
    List<String> groups = new ArrayList<>(List.of("r"));
    for (int i = 0; i < 200; i++) {
      groups.add(new UUID(i, i).toString());
    }
    return signer.sign("ann", groups, Duration.ofHours(1), "quoin", "quoin");
  }

  /** Returns missing, wrong, unknown, expired and truncated credentials. */
  List<Credentials> invalidCredentials() {
    String valid = token("chief", Duration.ofHours(1));
    return List.of(
        Credentials.NONE,
        new Credentials("chief", "no"),
        new Credentials("nobody", PASSWORD),
        Credentials.ofToken(token("chief", Duration.ofHours(-1))),
        Credentials.ofToken(valid.substring(0, valid.length() - 10)));
  }

  /**
   * Returns the requests to try with invalid credentials. The node hashes a wrong password on every
   * attempt, so passwords get all requests only in a full run.
   */
  static Collection<String> requestsFor(Credentials invalid, Collection<String> requests) {
    return invalid.isNone() || invalid.isToken()
        ? requests
        : requests.stream().limit(Seeds.rounds(requests.size())).toList();
  }

  /** Sends RESP or JSON commands on one connection and returns the first line of each reply. */
  List<String> send(String... lines) throws IOException {
    try (Socket socket = new Socket("localhost", port("netty"));
        BufferedReader in =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
      socket.setSoTimeout(20_000);
      List<String> answers = new ArrayList<>();
      for (String line : lines) {
        socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
        String answer = in.readLine();
        answers.add(answer);
        if (answer.startsWith("$") && !answer.equals("$-1")) {
          in.readLine();
        }
      }
      return answers;
    }
  }

  @Override
  public void close() {
    node.close();
  }
}
