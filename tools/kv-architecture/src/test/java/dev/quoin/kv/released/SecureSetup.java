package dev.quoin.kv.released;

import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * TLS, peer TLS and an administrator, as the security guide sets them up. Apart from {@link
 * #create}, it also runs on the jars of preview 2 and later.
 */
public record SecureSetup(Path certs) {
  private static final String PASSWORD = "first-secret";

  /** Writes the certificates and the password file. */
  public SecureSetup create() throws IOException {
    Commands.Result result =
        Commands.run("", List.of("certs", "create", "--dir", certs.toString()));
    if (result.code() != 0) {
      throw new AssertionError(result.text());
    }
    Files.writeString(certs.resolve("password"), PASSWORD);
    return this;
  }

  /** Returns the settings of a node with these listeners. */
  public String settings(Collection<String> listeners) {
    String own = "certificate = \"%1$s/node.pem\", key = \"%1$s/node.key\"".formatted(certs);
    StringBuilder text = new StringBuilder("\n");
    listeners.forEach(name -> text.append("quoin.listeners.%s.tls { %s }\n".formatted(name, own)));
    return text
        + "quoin.cluster.peer.tls { %s, ca = \"%s/ca.pem\" }\n".formatted(own, certs)
        + "quoin.security { enabled = true, administrator.password = "
        + PASSWORD
        + " }\n";
  }

  /** Returns the options with which {@code kv} logs in. */
  public List<String> login() {
    return List.of("--user", "admin", "--password-file", certs.resolve("password").toString());
  }

  public ClientTransport transport() {
    return NettyTransport.client(
        NettyOptions.builder().tls(Tls.open(TlsFiles.authority(certs.resolve("ca.pem")))).build());
  }

  public KvClientBuilder client() {
    return KvClient.builder().credentials("admin", PASSWORD);
  }
}
