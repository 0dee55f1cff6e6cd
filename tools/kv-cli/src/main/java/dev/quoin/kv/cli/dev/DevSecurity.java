package dev.quoin.kv.cli.dev;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.security.CertificateAuthority;
import dev.quoin.kv.cli.security.KeyFiles;
import dev.quoin.kv.cli.security.TokenSigner;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.opener.CredentialsFile;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Credentials;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and credentials of {@code kv dev --secure}. Certificates, the admin password and
 * the token signing key are created on the first run and kept in the cluster's directory.
 *
 * @param directory the directory that holds these files, or null if security is disabled
 * @param password the initial password of the {@value #ADMIN} user
 * @param token a token for that user
 */
record DevSecurity(@Nullable Path directory, String password, String token) {
  static final DevSecurity NONE = new DevSecurity(null, "", "");

  private static final String ADMIN = "admin";
  private static final int SECRET_BYTES = 18;
  private static final int CERTIFICATE_DAYS = 365;
  private static final Duration TOKEN_VALIDITY = Duration.ofDays(30);

  /** Loads the certificates and credentials from a directory, creating any that are missing. */
  static DevSecurity in(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    CertificateAuthority authority = CertificateAuthority.in(absolute);
    if (!Files.exists(absolute.resolve("node.pem"))) {
      List<String> hosts = List.of("localhost", "127.0.0.1", "::1");
      authority.issue("node", hosts, CERTIFICATE_DAYS, false);
    }
    if (!Files.exists(TokenSigner.keyIn(absolute))) {
      TokenSigner.createKey(absolute, true);
    }
    Path password = absolute.resolve("admin.password");
    if (!Files.exists(password)) {
      byte[] secret = new byte[SECRET_BYTES];
      new SecureRandom().nextBytes(secret);
      String text = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
      KeyFiles.writeSecret(password, (text + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    TokenSigner signer = TokenSigner.read(TokenSigner.keyIn(absolute));
    // The token carries the admin role, so it stays valid if the user is changed or removed.
    String token = signer.sign(ADMIN, List.of("admin"), TOKEN_VALIDITY, "quoin", "quoin");
    return new DevSecurity(absolute, CredentialsFile.read(password), token);
  }

  boolean isEnabled() {
    return directory != null;
  }

  private static String quoted(Path directory, String name) {
    return DevNode.quoted(directory.resolve(name).toString());
  }

  /** Returns the TLS settings to append to a listener block, or "" if security is disabled. */
  String listener() {
    return directory == null
        ? ""
        : ", tls { certificate = %s, key = %s }"
            .formatted(quoted(directory, "node.pem"), quoted(directory, "node.key"));
  }

  /** Returns the authentication and peer TLS settings of a node, or "" if security is disabled. */
  String settings(boolean isCluster) {
    if (directory == null) {
      return "";
    }
    String peer =
        "quoin.cluster.peer.tls { certificate = %s, key = %s, ca = %s }%n"
            .formatted(
                quoted(directory, "node.pem"),
                quoted(directory, "node.key"),
                quoted(directory, "ca.pem"));
    return (isCluster ? peer : "")
        + "quoin.security { enabled = true, administrator.password = %s, tokens.keys = %s }%n"
            .formatted(DevNode.quoted(password), quoted(directory, "token.pem"));
  }

  /** Returns a builder for a client that trusts the CA and authenticates with the admin token. */
  KvClientBuilder client() {
    return client(Credentials.ofToken(token));
  }

  private KvClientBuilder client(Credentials credentials) {
    if (directory == null) {
      return KvClient.builder().transport(StoreOpener.netty(null));
    }
    Tls tls = Tls.open(TlsFiles.authority(directory.resolve("ca.pem")));
    return KvClient.builder().transport(StoreOpener.netty(tls)).credentials(() -> credentials);
  }

  /**
   * Returns whether the nodes accept the initial admin password. The token keeps working after a
   * password change, so a successful token login does not prove this.
   */
  boolean acceptsPassword(String... endpoints) {
    try (KvClient client = client(new Credentials(ADMIN, password)).endpoints(endpoints).build()) {
      client.ping();
      return true;
    } catch (KvException e) {
      return false;
    }
  }

  /**
   * Prints the credentials and an example command for each protocol, if security is enabled.
   *
   * @param main the first node's port for the native protocol and RESP
   * @param http the first node's HTTP port
   */
  void printUsage(PrintStream out, int main, int http) {
    if (directory == null) {
      return;
    }
    Path ca = directory.resolve("ca.pem");
    out.printf("ca: %s%nuser: %s%npassword: %s%ntoken: %s%n", ca, ADMIN, password, token);
    out.printf(
        "%nexport KV_CA='%s' KV_USER=%s KV_PASSWORD='%s'%n%5$s status --endpoints localhost:%4$s%n",
        ca, ADMIN, password, main, Terminal.commandName());
    out.printf(
        "%s get k --endpoints localhost:%s --transport grpc%n", Terminal.commandName(), main + 1);
    out.printf(
        "redis-cli --tls --cacert '%s' --user %s --pass '%s' --no-auth-warning -p %s ping%n",
        ca, ADMIN, password, main);
    out.printf(
        "curl --cacert '%s' -H 'Authorization: Bearer %s' https://localhost:%s/v1/keyspaces%n%n",
        ca, token, http);
  }
}
