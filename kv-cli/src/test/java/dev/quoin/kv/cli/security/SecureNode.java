package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/** A node that asks who calls, with a user for each right. */
final class SecureNode implements AutoCloseable {
  static final String PASSWORD = "sesame, open";

  /** What each user may do in the default keyspace: r, w and a. */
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
    NodeParts parts =
        NodeParts.discovered(platform, List.of(), List.of(), List.of(), StorageListener.NONE);
    Node started = Node.start(NodeConfig.parse(text, "test", Map.of()), parts);
    return new SecureNode(started, TokenSigner.read(TokenSigner.keyIn(directory)));
  }

  static SecureNode start(Path directory) throws Exception {
    SecureNode secure = withoutUsers(directory, Platform.system());
    Awaits.until(
        "there is an administrator",
        () -> secure.talk("AUTH admin \"" + PASSWORD + "\"").get(0).equals("+OK"));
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
    Awaits.until("all are known", () -> secure.talk(login, "GET k").get(1).startsWith("$"));
    // Accounts take effect asynchronously, and the users were created in no fixed order.
    for (String user : USERS.keySet()) {
      String auth = "AUTH " + user + " \"" + PASSWORD + "\"";
      Awaits.until(user + " is known", () -> secure.talk(auth).get(0).equals("+OK"));
    }
    return secure;
  }

  int port(String listener) {
    return node.endpoints().get(listener).port();
  }

  KvClient client(TransportKind wire, Credentials caller) {
    String endpoint = String.valueOf(node.endpoints().get(wire.name().toLowerCase(Locale.ROOT)));
    return KvClient.builder()
        .transport(wire.client(null))
        .endpoints(endpoint)
        .retry(RetryOptions.defaults().attempts(1))
        .credentials(() -> caller)
        .build();
  }

  /** Returns a token that names a user, with the roles that he has. */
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

  /** Returns what is said by those who are not let in, whatever they could do otherwise. */
  List<Credentials> strangers() {
    String right = token("chief", Duration.ofHours(1));
    return List.of(
        Credentials.NONE,
        new Credentials("chief", "no"),
        new Credentials("nobody", PASSWORD),
        Credentials.ofToken(token("chief", Duration.ofHours(-1))),
        Credentials.ofToken(right.substring(0, right.length() - 10)));
  }

  /** Says lines to the port of RESP and JSON; returns the first line of each answer. */
  List<String> talk(String... lines) throws IOException {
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
