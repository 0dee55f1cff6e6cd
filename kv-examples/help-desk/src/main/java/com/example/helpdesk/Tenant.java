package com.example.helpdesk;

import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Sequence;
import dev.quoin.kv.records.Table;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** The data of one tenant. Creating this object does no I/O. */
record Tenant(Table<UUID, User> users, Table<Long, Ticket> tickets, Sequence numbers) {
  record User(String name, String email) {}

  record Ticket(String email, String subject, Status status) {
    Ticket with(Status next) {
      return new Ticket(email, subject, next);
    }
  }

  enum Status {
    OPEN,
    ESCALATED,
    CLOSED
  }

  static final Index<User, String> BY_EMAIL =
      Index.unique("email", String.class, user -> user.email().toLowerCase(Locale.ROOT));
  static final Index<Ticket, Status> BY_STATUS = Index.of("status", Status.class, Ticket::status);

  private static final JsonCodec<User> USER = JsonCodec.of(User.class);
  private static final JsonCodec<Ticket> TICKET = JsonCodec.of(Ticket.class);

  static Tenant of(Kv kv, String name) {
    RecordStore store = RecordStore.of(kv, "tenants", name);
    return new Tenant(
        store.table("users", UUID.class, USER, BY_EMAIL),
        store.table("tickets", Long.class, TICKET, BY_STATUS),
        store.sequence("tickets"));
  }

  static List<String> names(Kv kv) {
    return RecordStore.names(kv, "tenants");
  }

  Optional<User> user(String email) {
    return users.by(BY_EMAIL).find(email.toLowerCase(Locale.ROOT)).map(Row::value);
  }

  long count(Status status) {
    return tickets.by(BY_STATUS).equalTo(status).count();
  }
}
