package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import io.netty.pkitesting.CertificateBuilder;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates that a node accepts on the links of other nodes. */
final class PeerCertificateTest {
  @Test
  @Tag("integration")
  void certificateMustNameTheHostOfItsNode(@TempDir Path directory) throws Exception {
    Nodes nodes = new Nodes();
    AtomicReference<PeerHandler> handler = new AtomicReference<>();
    PeerTransport loopback = nodes.network.peer();
    PeerTransportFactory observed =
        new PeerTransportFactory() {
          @Override
          public String name() {
            return LoopbackTransport.NAME;
          }

          @Override
          public PeerTransport create(Platform platform) {
            return new PeerTransport() {
              @Override
              public Listener listen(ListenOptions options, PeerHandler own) {
                handler.set(own);
                return loopback.listen(options, own);
              }

              @Override
              public PeerLink link(Endpoint endpoint, String clusterId, String self) {
                return loopback.link(endpoint, clusterId, self);
              }

              @Override
              public void close() {
                loopback.close();
              }
            };
          }
        };
    // The loopback transport neither resolves nor contacts these hosts.
    String founders =
        "quoin.cluster.founders { test = \"localhost:7500\", n2 = \"b.kv.localhost:7501\", n3 = \"[::1]:7502\" }";
    NodeParts usual = nodes.parts();
    NodeParts parts =
        new NodeParts(
            usual.platform(),
            usual.engines(),
            usual.transports(),
            usual.logs(),
            List.of(observed),
            usual.dispatchListeners(),
            usual.storageListener(),
            usual.clusterListener());
    try (Node node =
        Node.start(
            Nodes.config(directory, founders + "\nquoin.cluster.peer.transport = loopback"),
            parts)) {
      PeerHandler peers = handler.get();
      assertThat(node.cluster()).isNotNull();
      assertThat(acceptedAs(peers, named("node").addSanDnsName("B.kv.localhost")))
          .containsExactly("n2", "new");
      assertThat(acceptedAs(peers, named("*.kv.localhost"))).containsExactly("n2", "new");
      assertThat(acceptedAs(peers, named("b.kv.localhost"))).containsExactly("n2", "new");
      assertThat(acceptedAs(peers, named("node").addSanIpAddress("::1")))
          .containsExactly("n3", "new");
      assertThat(acceptedAs(peers, named("b.kv.localhost").addSanDnsName("c.kv.localhost")))
          .containsExactly("new");
      assertThat(acceptedAs(peers, named("alice"))).isEmpty();
      assertThat(acceptedAs(peers, named("*.localhost"))).isEmpty();
      assertThat(
              acceptedAs(
                  peers,
                  named("alice").addSanDnsName("b.kv.localhost").addExtendedKeyUsageClientAuth()))
          .isEmpty();
    }
  }

  private static CertificateBuilder named(String name) {
    return new CertificateBuilder().ecp256().subject("CN=" + name).setIsCertificateAuthority(true);
  }

  private static List<String> acceptedAs(PeerHandler peers, CertificateBuilder builder)
      throws Exception {
    X509Certificate certificate = builder.buildSelfSigned().getCertificate();
    List<String> accepted = new ArrayList<>();
    for (String node : List.of("n2", "n3", "new")) {
      try {
        peers.authenticate(node, certificate);
        accepted.add(node);
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED);
      }
    }
    return accepted;
  }
}
