package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Hold;

/** A place among the first of a queue. */
record TicketHold(RunningLease lease, Claim claim) implements Hold {
  @Override
  public long token() {
    return claim.token();
  }

  @Override
  public boolean isValid() {
    return claim.isKept() && lease.isValid();
  }

  @Override
  public void close() {
    claim.release();
  }
}
