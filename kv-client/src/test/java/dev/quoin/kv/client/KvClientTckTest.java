package dev.quoin.kv.client;

import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.api.KvTck;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;

/** Runs the API conformance kit on a client, with default and with optional settings. */
class KvClientTckTest {
  private final MemoryNode node = new MemoryNode();

  @AfterEach
  void closeNode() {
    node.close();
  }

  private KvClientBuilder newClient() {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    Listener listener =
        network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), node);
    return KvClient.builder().transport(network.client()).endpoints(listener.endpoint().toString());
  }

  abstract static class Kit extends KvTck {
    @Override
    protected boolean requiresEveryFeature() {
      return true;
    }
  }

  @Nested
  class Defaults extends Kit {
    @Override
    protected Kv open() {
      return newClient().build();
    }
  }

  @Nested
  class Batching extends Kit {
    @Override
    protected Kv open() {
      return newClient()
          .batching(BatcherOptions.defaults())
          .hedgeReadsAfter(Duration.ofMillis(1))
          .pool(PoolOptions.defaults().connections(2, 4).callsPerConnection(16))
          .build();
    }
  }

  @Nested
  class WithoutSessions extends Kit {
    @Override
    protected Kv open() {
      return newClient()
          .sessions(false)
          .bulkhead(new BulkheadOptions(8, 10_000))
          .retry(RetryOptions.never())
          .build();
    }
  }
}
