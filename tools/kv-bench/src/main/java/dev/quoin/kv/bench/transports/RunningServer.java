package dev.quoin.kv.bench.transports;

import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;

/** A running server under test. */
interface RunningServer extends AutoCloseable {
  Endpoint endpoint(String listener);

  /** Returns the CPU time that the server has used so far. */
  long cpuNanos() throws IOException;

  @Override
  void close();
}
