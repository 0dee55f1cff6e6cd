package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * The conformance kit for {@code spi.transport}. To test a transport, subclass it:
 *
 * <pre>{@code
 * class MyTransportTest extends TransportTck {
 *   @Override protected ServerTransport server() { return MyTransport.server(); }
 *   @Override protected ClientTransport newClient() { return MyTransport.client(); }
 *   @Override protected Optional<PeerTransport> newPeer() { return Optional.of(MyTransport.peer()); }
 * }
 * }</pre>
 *
 * <p>Each nested suite covers one topic, and each test is named after the rule that it checks.
 * Where the contract allows several behaviors, the kit accepts all of them. Responses always have
 * the type that matches their request, so a protocol may define one response type per request.
 * Randomized tests print their seed; {@code -Dquoin.tck.seed=…} repeats a run, and {@code
 * -Dquoin.tck.rounds=…} sets the number of rounds.
 */
public abstract class TransportTck {
  /** Constructor for subclasses. */
  protected TransportTck() {}

  /** Returns the server transport. It may be a shared instance; the kit closes only listeners. */
  protected abstract ServerTransport server();

  /** Returns a new client transport, which the kit closes. */
  protected abstract ClientTransport newClient();

  /** Returns a new peer transport, which the kit closes, or empty to skip the peer tests. */
  protected abstract Optional<PeerTransport> newPeer();

  /** Returns the clock that the transports use. It must advance in real time. */
  protected Clock clock() {
    return Platform.system().clock();
  }

  /** Returns the frame size limit to test with, in bytes. */
  protected int largestFrameBytes() {
    return ListenOptions.DEFAULT_MAX_FRAME_BYTES;
  }

  /** Returns an endpoint with port 0 on which the kit may listen. */
  protected Endpoint anyPort() {
    return new Endpoint("127.0.0.1", 0);
  }

  /** Returns whether the transport uses TCP. If not, tests that need raw sockets are skipped. */
  protected boolean isOnSockets() {
    return true;
  }

  /** Returns an endpoint that accepts connections but never responds. The kit closes it. */
  protected SilentEndpoint silent() {
    return SilentEndpoint.ofSocket();
  }

  @Nested
  class Records extends RecordTck {
    Records() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Frames extends FrameTck {
    Frames() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Pipelines extends PipelineTck {
    Pipelines() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Deadlines extends DeadlineTck {
    Deadlines() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Cancellations extends CancelTck {
    Cancellations() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Streams extends StreamTck {
    Streams() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Failures extends FailureTck {
    Failures() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Disconnects extends DisconnectTck {
    Disconnects() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Outcomes extends OutcomeTck {
    Outcomes() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Connecting extends ConnectTck {
    Connecting() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class ForeignProtocols extends ForeignProtocolTck {
    ForeignProtocols() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Network extends NetworkTck {
    Network() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Draining extends DrainTck {
    Draining() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class Leaks extends LeakTck {
    Leaks() {
      super(TransportTck.this);
    }
  }

  @Nested
  class Peers extends PeerTck {
    Peers() {
      super(TransportTck.this);
    }
  }

  @Nested
  @Tag("extended")
  class PeerLoad extends PeerLoadTck {
    PeerLoad() {
      super(TransportTck.this);
    }
  }
}
