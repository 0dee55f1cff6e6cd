package dev.quoin.kv.examples;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.DuplicateException;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.Job;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import java.io.IOException;
import java.util.Optional;

/**
 * Registers users and welcomes each by e-mail. The mail is queued in the transaction that stores
 * the user, so a crash cannot lose it, and a failed registration sends none.
 */
public final class Outbox implements AutoCloseable {
  /** A registered user. */
  public record User(String address, boolean welcomed) {}

  /** The mail service. A mail can be sent again after a crash, and then has the same ID. */
  @FunctionalInterface
  public interface Mailer {
    /** Sends a mail. */
    void send(String id, String address) throws IOException;
  }

  private final Kv kv;
  private final Mailer mailer;
  private final Table<String, User> users;
  private final WorkQueue<String> welcomes;
  private final Workers workers;

  /** Starts sending. Close the outbox before the store. */
  public Outbox(Kv kv, Mailer mailer) {
    RecordStore site = RecordStore.of(kv, "site");
    this.kv = kv;
    this.mailer = mailer;
    this.users =
        site.table(
            "users",
            String.class,
            JsonCodec.of(User.class),
            Index.unique("address", String.class, User::address));
    this.welcomes = site.queue("welcomes", Codec.utf8());
    this.workers = welcomes.start(8, this::welcome);
  }

  /**
   * Registers a user.
   *
   * @throws DuplicateException if the name or the address is taken
   */
  public void register(String name, String address) {
    kv.transact(tx -> {
      users.in(tx).insert(name, new User(address, false));
      return welcomes.in(tx).add(name);
    });
  }

  /** Returns a user, or empty if the name is unknown. */
  public Optional<User> user(String name) {
    return users.get(name);
  }

  private void welcome(Job<String> job) throws IOException {
    // A transaction function may run several times, so the mail is sent outside of it.
    mailer.send(job.id(), users.get(job.payload()).orElseThrow().address());
    kv.transact(tx -> {
      job.complete(tx);
      return users.in(tx).update(job.payload(), user -> new User(user.address(), true));
    });
  }

  @Override
  public void close() {
    workers.close();
  }
}
