package com.example.helpdesk;

import com.example.helpdesk.Queues.Escalation;
import com.example.helpdesk.Queues.Mail;
import com.example.helpdesk.Tenant.Status;
import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.ManagedWorkers;
import dev.quoin.kv.records.Job;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Schedule;
import dev.quoin.kv.records.WorkQueue;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.stream.Collectors;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class Jobs {
  static final String MANAGER = "manager@example.com";

  private final Kv kv;
  private final WorkQueue<Mail> mails;

  Jobs(Kv kv, WorkQueue<Mail> mails) {
    this.kv = kv;
    this.mails = mails;
  }

  @Bean
  ManagedWorkers mailWorkers(Mailer mailer) {
    return ManagedWorkers.of(() -> mails.start(8, job -> mailer.send(job.payload())));
  }

  @Bean
  ManagedWorkers escalationWorkers(WorkQueue<Escalation> escalations) {
    return ManagedWorkers.of(() -> escalations.start(4, this::escalate));
  }

  @Bean
  ManagedWorkers reportWorker(RecordStore store) {
    Schedule nightly = Schedule.daily(LocalTime.of(2, 0), ZoneOffset.UTC);
    return ManagedWorkers.of(() -> store.task("report", nightly).start(this::report));
  }

  private void escalate(Job<Escalation> job) {
    String tenant = job.payload().tenant();
    long number = job.payload().ticket();
    Mail mail = new Mail(MANAGER, "Ticket " + number + " of " + tenant + " is overdue.");
    kv.inTransaction(tx -> {
      job.complete(tx);
      var tickets = Tenant.of(kv, tenant).tickets().in(tx);
      if (tickets.get(number).filter(ticket -> ticket.status() == Status.OPEN).isPresent()) {
        tickets.update(number, ticket -> ticket.with(Status.ESCALATED));
        mails.in(tx).add(mail);
      }
    });
  }

  private void report(Job<Instant> job) {
    String counts =
        Tenant.names(kv).stream()
            .map(name -> name + " " + Tenant.of(kv, name).count(Status.OPEN))
            .collect(Collectors.joining(", "));
    kv.inTransaction(tx -> {
      job.complete(tx);
      mails.in(tx).add(new Mail(MANAGER, "Open tickets: " + counts));
    });
  }
}
