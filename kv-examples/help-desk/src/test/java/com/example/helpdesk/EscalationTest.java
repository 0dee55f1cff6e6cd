package com.example.helpdesk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import com.example.helpdesk.Queues.Mail;
import com.example.helpdesk.Tenant.Status;
import dev.quoin.kv.Kv;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.testkit.TestClock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(
    properties = {"quoin.data=target/stores/${random.uuid}", "quoin.serve.enabled=false"})
class EscalationTest {
  static final TestClock CLOCK = new TestClock(Instant.parse("2030-01-07T09:00:00Z"));

  @TestConfiguration
  static class Time {
    @Bean
    @Primary
    RecordStore withTestClock(Kv kv) {
      return RecordStore.of(kv, "background").withPlatform(CLOCK.platform());
    }
  }

  @Autowired HelpDesk desk;
  @MockitoBean Mailer mailer;

  @Test
  void openTicketIsReportedAtNightAndEscalatedAfterADay() {
    desk.register("acme", "Ann", "ann@example.com");
    desk.open("acme", "ann@example.com", "The printer jams");
    desk.close("acme", desk.open("acme", "ann@example.com", "No network"));

    CLOCK.advance(Duration.ofHours(18));
    verify(mailer, timeout(10_000)).send(new Mail(Jobs.MANAGER, "Open tickets: acme 1"));

    CLOCK.advance(Duration.ofHours(6));
    verify(mailer, timeout(10_000)).send(new Mail(Jobs.MANAGER, "Ticket 1 of acme is overdue."));
    assertThat(desk.count("acme", Status.ESCALATED)).isEqualTo(1);
  }
}
