package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Moves money between accounts until it is killed, on the jars of any build with transactions. */
final class OldTransfers {
  static final String KEYSPACE = "accounts";
  static final int ACCOUNTS = 40;
  static final long BALANCE = 1_000;

  /** Printed once the load is running. */
  static final String BUSY = "200 transfers";

  private OldTransfers() {}

  /**
   * Opens the accounts, and starts the threads.
   *
   * @param arguments the endpoints
   */
  public static void main(String[] arguments) {
    Kv kv = ClusterAddress.parse(arguments[0]).client().timeout(Duration.ofSeconds(60)).build();
    for (int i = 0; i < ACCOUNTS; i++) {
      kv.keyspace(KEYSPACE).put(utf8("account-" + i), utf8("" + BALANCE));
    }
    AtomicInteger transfers = new AtomicInteger();
    for (int i = 0; i < 8; i++) {
      new Thread(() -> run(kv, transfers)).start();
    }
  }

  private static void run(Kv kv, AtomicInteger transfers) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (true) {
      int from = random.nextInt(ACCOUNTS);
      try {
        transfer(
            kv,
            utf8("account-" + from),
            utf8("account-" + (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS));
        System.out.println(transfers.incrementAndGet() + " transfers");
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONFLICT) {
          throw e;
        }
      }
    }
  }

  private static void transfer(Kv kv, Bytes from, Bytes to) {
    kv.transact(tx -> {
      long payer = Long.parseLong(tx.get(KEYSPACE, from).orElseThrow().value().toUtf8());
      long payee = Long.parseLong(tx.get(KEYSPACE, to).orElseThrow().value().toUtf8());
      tx.put(KEYSPACE, from, utf8("" + (payer - 7)));
      tx.put(KEYSPACE, to, utf8("" + (payee + 7)));
      return true;
    });
  }
}
