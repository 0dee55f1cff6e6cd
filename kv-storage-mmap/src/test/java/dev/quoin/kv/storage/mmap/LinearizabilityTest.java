package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.tck.internal.TestJvm;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link ConcurrentCalls} in a child JVM. Lincheck instruments every loaded class, which would
 * take a minute in the JVM that ran the other tests.
 */
@Tag("campaign")
class LinearizabilityTest {

  @Test
  void concurrentEngineOperationsAreLinearizable() throws Exception {
    new TestJvm(List.of("-Xmx512m"), ConcurrentCalls.class).run(0);
  }
}
