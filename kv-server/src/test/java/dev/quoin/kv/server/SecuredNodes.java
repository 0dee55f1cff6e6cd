package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * A standalone node or a cluster with audit logs. Each user has a token with the role of its name.
 */
final class SecuredNodes implements AutoCloseable {
  static final String ADMIN = "admin";

  final List<Node> all = new ArrayList<>();
  final ProbedNodes probed = new ProbedNodes();
  private final Path directory;
  private final JsonWebKey key = OctJwkGenerator.generateJwk(256);
  private final Map<String, Credentials> tokens = new HashMap<>();

  SecuredNodes(Path directory) {
    this.directory = directory;
  }

  void startStandalone() throws Exception {
    start(1, "");
  }

  void startCluster() throws Exception {
    start(
        3,
        """
        quoin.cluster {
          founders { n0 = "localhost:7500", n1 = "localhost:7501", n2 = "localhost:7502" }
          peer { transport = loopback, trusted-network = true }, shards = 2
        }
        """);
    Awaits.until(() -> all.stream().allMatch(node -> node.cluster().catalog().isSettled()));
  }

  private void start(int count, String more) throws Exception {
    Path keys = Files.writeString(directory.resolve("keys"), key.toJson());
    for (int i = 0; i < count; i++) {
      String security =
          "quoin.security { enabled = true, tokens.keys = \"%s\", audit.file = \"%s\" }\n"
              .formatted(keys, audit(i));
      // A busy machine must not cause load shedding.
      all.add(
          probed.start(
              "n" + i, directory, security + "quoin.dispatch.queue-interval = 1m\n" + more));
    }
    Awaits.until(() -> all.stream().allMatch(Node::isReady));
    awaitAllowed(ADMIN, new Request.ListKeyspaces());
  }

  Path audit(int node) {
    return directory.resolve("audit-" + node);
  }

  /** Creates roles with grants separated by spaces, and waits until all nodes have them. */
  void grant(Map<String, String> roles) throws Exception {
    roles.forEach(this::putRole);
    putRole("last", "read:default");
    awaitAllowed("last", Nodes.get("a"));
  }

  private void putRole(String name, String grants) {
    put(
        Identity.ACCOUNTS,
        "role/" + name,
        "{\"grants\":[\"" + grants.replace(" ", "\",\"") + "\"]}");
  }

  private void awaitAllowed(String user, Request request) throws Exception {
    Awaits.until(() ->
        IntStream.range(0, all.size())
            .noneMatch(
                node -> call(node, user, Nodes.context(), request) instanceof Response.Failed));
  }

  void put(String keyspace, String name, String value) {
    asAdmin(new Request.Put(keyspace, utf8(name), utf8(value), PutOptions.ALWAYS));
  }

  Response asAdmin(Request request) {
    Response response = call(ADMIN, request);
    if (response instanceof Response.Failed failed) {
      throw failed.toException();
    }
    return response;
  }

  Response call(String user, Request request) {
    return call(0, user, Nodes.context(), request);
  }

  /** Returns the last response without its read token, or the failure as a response. */
  Response call(int node, String user, RequestContext context, Request request) {
    RequestHandler handler = probed.handler("n" + node);
    FakeResponder responder = new FakeResponder();
    try {
      responder.from(Futures.join(handler.identify(tokens.computeIfAbsent(user, this::token), "")));
      handler.handle(context, request, responder);
      return responder.answer() instanceof Response.Seen seen
          ? seen.response()
          : responder.answer();
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private Credentials token(String user) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(
        "{\"sub\":\"%1$s\",\"roles\":\"%1$s\",\"iss\":\"quoin\",\"aud\":\"quoin\",\"exp\":99999999999}"
            .formatted(user));
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.HMAC_SHA256);
    signature.setKey(key.getKey());
    try {
      return Credentials.ofToken(signature.getCompactSerialization());
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }

  /** Empties the audit logs, and returns their lines other than logins. */
  List<Map<String, Object>> drainAudit() throws Exception {
    List<Map<String, Object>> lines = new ArrayList<>();
    for (int node = 0; node < all.size(); node++) {
      if (Files.size(audit(node)) > 0) {
        for (String line : Files.readAllLines(audit(node))) {
          lines.add(JsonUtil.parseJson(line));
        }
        Files.delete(audit(node));
        Files.createFile(audit(node));
      }
    }
    lines.removeIf(line -> line.get("what").equals("login"));
    return lines;
  }

  @Override
  public void close() {
    all.parallelStream().forEach(Node::close);
  }
}
