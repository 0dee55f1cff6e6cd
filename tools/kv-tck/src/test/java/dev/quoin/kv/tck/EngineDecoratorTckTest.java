package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the kit on the forwarding base class, and on a decorator that drops a call. */
class EngineDecoratorTckTest extends EngineDecoratorTck {
  @Override
  protected StorageEngine decorate(StorageEngine engine) {
    return new ForwardingEngine(engine);
  }

  @Override
  protected Set<String> answeredByItself() {
    return Set.of();
  }

  @Test
  @SuppressWarnings("JUnitMethodInvoked") // The test method is what is examined.
  void kitNamesAForgottenMethod(@TempDir Path directory) {
    EngineDecoratorTck kit =
        new EngineDecoratorTck() {
          @Override
          protected StorageEngine decorate(StorageEngine engine) {
            return new ForwardingEngine(engine) {
              @Override
              public void markAsReplica() {}
            };
          }
        };

    assertThatThrownBy(() -> kit.everyMethodReachesTheEngine(directory))
        .hasMessageContaining("[\"markAsReplica\"]");
  }
}
