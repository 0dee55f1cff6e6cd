package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Kv;
import dev.quoin.kv.records.DuplicateException;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class OutboxTest {
  @Test
  void mailIsRetriedUnderItsIdAndAFailedRegistrationSendsNone(@TestKv Kv kv) throws Exception {
    List<String> sent = new CopyOnWriteArrayList<>();
    Outbox.Mailer failsOnce =
        (id, address) -> {
          sent.add(id + " " + address);
          if (sent.size() == 1) {
            throw new IOException("the mail service is down");
          }
        };
    try (Outbox outbox = new Outbox(kv, failsOnce)) {
      outbox.register("ann", "ann@example.com");
      assertThatThrownBy(() -> outbox.register("bob", "ann@example.com"))
          .isInstanceOf(DuplicateException.class);
      Awaits.until(() -> outbox.user("ann").orElseThrow().welcomed());
    }
    assertThat(sent).hasSize(2).containsOnly(sent.get(0));
  }
}
