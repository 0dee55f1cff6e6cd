package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.tck.transport.TransportTck;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the transport conformance kit on the native protocol over TLS. */
@Tag("campaign")
final class TlsTckTest extends TransportTck {
  @TempDir private static Path directory;
  private static Tls tls;

  @BeforeAll
  static void makeCertificates() throws Exception {
    tls = Tls.open(new TestCa(directory, "authority").files("node"));
  }

  private static NettyOptions options() {
    return NettyOptions.builder().tls(tls).build();
  }

  @Override
  protected ServerTransport server() {
    ServerTransport plain = NettyTransport.server();
    return new ServerTransport() {
      @Override
      public String name() {
        return plain.name();
      }

      @Override
      public Listener listen(ListenOptions options, RequestHandler handler) {
        return plain.listen(options.tls(tls), handler);
      }
    };
  }

  @Override
  protected ClientTransport newClient() {
    return NettyTransport.client(options());
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return Optional.of(NettyTransport.peer(options()));
  }
}
