package dev.quoin.kv.examples;

import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Counters;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import java.util.Optional;

/** The payment of the manual's page "Counters". */
final class Payments {
  record Payment(long payer, long merchant, long cents) {}

  /** The key of a payment. Each payer chooses the idempotency keys of its own requests. */
  record Id(long payer, String key) {}

  record Line(Payment payment, boolean paid) {}

  final Kv kv;
  final Counters<Long> balances;
  final Table<Id, Line> statement;
  final WorkQueue<Payment> payouts;

  Payments(Kv kv) {
    RecordStore bank = RecordStore.of(kv, "bank");
    this.kv = kv;
    this.balances = bank.counters("balances", Long.class);
    this.statement = bank.table("statement", Id.class, JsonCodec.of(Line.class));
    this.payouts = bank.queue("payouts", JsonCodec.of(Payment.class));
  }

  /**
   * Returns whether the payer had enough money. A repetition returns the same and changes nothing.
   */
  boolean pay(String idempotencyKey, Payment payment) {
    Id id = new Id(payment.payer(), idempotencyKey);
    return kv.transact(tx -> {
      Optional<Line> earlier = statement.in(tx).get(id);
      if (earlier.isPresent()) {
        if (!earlier.get().payment().equals(payment)) {
          throw new IllegalArgumentException(id + " was used for another payment");
        }
        return earlier.get().paid();
      }
      boolean paid = balances.in(tx).tryDecrement(payment.payer(), payment.cents());
      if (paid) {
        balances.in(tx).increment(payment.merchant(), payment.cents());
        payouts.in(tx).add(payment);
      }
      statement.in(tx).insert(id, new Line(payment, paid));
      return paid;
    });
  }
}
