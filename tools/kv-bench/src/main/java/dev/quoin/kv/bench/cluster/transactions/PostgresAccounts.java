package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;

/** The accounts of {@link Transfers} in PostgreSQL, where a constraint refuses an overdraft. */
final class PostgresAccounts implements Transfers.Accounts {
  private static final String CREATE =
      """
      create table quoin_bench.accounts (
        id int primary key, balance bigint not null check (balance >= 0));
      insert into quoin_bench.accounts select id, %s from generate_series(0, %s) id
      """
          .formatted(Transfers.OPENING_BALANCE, Transfers.ACCOUNTS - 1);

  private static final String ADD =
      "update quoin_bench.accounts set balance = balance + ? where id = ?";
  private static final String ADD_TO_BOTH = ADD + "; " + ADD;

  private final Postgres postgres;

  /** Creates the accounts. */
  PostgresAccounts(Postgres postgres) throws IOException {
    this.postgres = postgres;
    postgres.execute(CREATE);
  }

  /**
   * Sends both updates as one implicit transaction, so that no row stays locked during a round
   * trip. They are in key order, so that none deadlocks.
   */
  @Override
  public boolean transfer(int client, int from, int to, long amount) throws IOException {
    return from < to
        ? postgres.write(client, ADD_TO_BOTH, -amount, from, amount, to)
        : postgres.write(client, ADD_TO_BOTH, amount, to, -amount, from);
  }

  @Override
  public long balance(int account) throws IOException {
    return postgres.number(0, "select balance from quoin_bench.accounts where id = ?", account);
  }

  void vacuum() throws IOException {
    postgres.execute("vacuum analyze quoin_bench.accounts");
  }
}
