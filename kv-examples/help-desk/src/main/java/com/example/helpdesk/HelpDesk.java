package com.example.helpdesk;

import com.example.helpdesk.Queues.Escalation;
import com.example.helpdesk.Queues.Mail;
import com.example.helpdesk.Tenant.Status;
import com.example.helpdesk.Tenant.Ticket;
import com.example.helpdesk.Tenant.User;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.records.DuplicateException;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.WorkQueue;
import java.time.Duration;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.*;

@RestController
@RequestMapping("/tenants/{tenant}")
class HelpDesk {
  private final Kv kv;
  private final WorkQueue<Mail> mails;
  private final WorkQueue<Escalation> escalations;

  HelpDesk(Kv kv, WorkQueue<Mail> mails, WorkQueue<Escalation> escalations) {
    this.kv = kv;
    this.mails = mails;
    this.escalations = escalations;
  }

  @PostMapping("/users")
  UUID register(
      @PathVariable String tenant, @RequestParam String name, @RequestParam String email) {
    UUID id = UUID.randomUUID();
    Tenant.of(kv, tenant).users().insert(id, new User(name, email));
    return id;
  }

  @PostMapping("/tickets")
  long open(@PathVariable String tenant, @RequestParam String email, @RequestParam String subject) {
    Tenant data = Tenant.of(kv, tenant);
    User user = data.user(email).orElseThrow(() -> new NoSuchElementException("no user " + email));
    return kv.transact(tx -> {
      long number = data.numbers().in(tx).next();
      data.tickets().in(tx).insert(number, new Ticket(user.email(), subject, Status.OPEN));
      mails.in(tx).add(new Mail(user.email(), "We have received ticket " + number + "."));
      escalations.in(tx).add(new Escalation(tenant, number), Duration.ofDays(1));
      return number;
    });
  }

  @PostMapping("/tickets/{number}/close")
  Ticket close(@PathVariable String tenant, @PathVariable long number) {
    return Tenant.of(kv, tenant)
        .tickets()
        .update(number, ticket -> ticket.with(Status.CLOSED))
        .orElseThrow(() -> new NoSuchElementException("no ticket " + number));
  }

  @GetMapping("/tickets")
  ResultPage<Row<Long, Ticket>> list(
      @PathVariable String tenant,
      @RequestParam Status status,
      @RequestParam(defaultValue = "20") int size,
      @RequestParam(required = false) String token) {
    return Tenant.of(kv, tenant)
        .tickets()
        .by(Tenant.BY_STATUS)
        .equalTo(status)
        .reversed()
        .page(size, token);
  }

  @GetMapping("/tickets/count")
  long count(@PathVariable String tenant, @RequestParam Status status) {
    return Tenant.of(kv, tenant).count(status);
  }

  @PostMapping("/tickets/import")
  long importTickets(@PathVariable String tenant, @RequestBody Map<Long, Ticket> tickets) {
    Tenant data = Tenant.of(kv, tenant);
    tickets.keySet().stream().max(Long::compare).ifPresent(data.numbers()::skipPast);
    return data.tickets().insertAll(tickets);
  }

  @ExceptionHandler
  ProblemDetail taken(DuplicateException e) {
    String detail = e.index().isPresent() ? "the address is taken" : e.getMessage();
    return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, detail);
  }

  @ExceptionHandler
  ProblemDetail missing(NoSuchElementException e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, e.getMessage());
  }
}
