package dev.quoin.kv.released;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;

/**
 * How a client of any release reaches a cluster.
 *
 * @param certs the directory of a {@link SecureSetup}, or empty for a cluster without security
 */
record ClusterAddress(String endpoints, String certs) {
  /** Parses a program's argument: {@code ENDPOINTS} or {@code ENDPOINTS@CERTS}. */
  static ClusterAddress parse(String text) {
    String[] parts = text.split("@", 2);
    return new ClusterAddress(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  ClientTransport transport() {
    return certs.isEmpty() ? NettyTransport.client() : new SecureSetup(Path.of(certs)).transport();
  }

  KvClientBuilder client() {
    return client(transport());
  }

  KvClientBuilder client(ClientTransport transport) {
    return (certs.isEmpty() ? KvClient.builder() : new SecureSetup(Path.of(certs)).client())
        .transport(transport)
        .endpoints(endpoints.split(","));
  }
}
