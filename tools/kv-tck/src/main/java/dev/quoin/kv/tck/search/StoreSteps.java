package dev.quoin.kv.tck.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.time.Duration;
import java.util.List;

/** Generates the steps that concern the whole store: time, restarts, backups and splits. */
public final class StoreSteps {
  static final Step COMPACT = new Step("compact", run -> run.stack.compact());
  static final Step SPLIT = new Step("split", run -> run.stack.split());

  /** The last step of every program. */
  static final Step VERIFY =
      new Step(
          "read all watches and keyspaces",
          run -> {
            WatchSteps.readAll(run);
            run.checkContents();
          });

  static final Step LIST =
      new Step(
          "keyspaces()",
          run ->
              assertThat(List.copyOf(run.kv().keyspaces()))
                  .isSorted()
                  .containsAll(run.model.keyspaces));

  public static final Step RESTORE =
      new Step(
          "back up and restore",
          run -> {
            restart(run, run.stack::restore);
            assertThat(run.watches).as("watches that resumed on another store").isEmpty();
            run.model.restore();
            run.holdings.held.clear();
            run.checkContents();
          });

  private static final Duration SHORT_LEASE = Duration.ofSeconds(30);

  private StoreSteps() {}

  public static Step advance(Inputs inputs) {
    long millis = inputs.millis();
    return new Step(
        "advance " + millis + " ms", run -> run.stack.advance(Duration.ofMillis(millis)));
  }

  static Step reopen(Inputs inputs) {
    boolean closesLeases = !inputs.has(Capability.CONTROL) || inputs.oneIn(2);
    return new Step(
        closesLeases ? "close the leases and reopen" : "reopen",
        run -> {
          if (closesLeases) {
            List.copyOf(run.holdings.leases.keySet()).forEach(it -> LeaseSteps.close(run, it));
          }
          restart(run, run.stack::reopen);
          run.checkContents();
        });
  }

  /** Writes an entry under a lease whose owner then disappears. */
  static Step abandonLease(Inputs inputs) {
    Id id = new Id(inputs.keyspace(), inputs.validKey());
    Bytes value = inputs.value();
    return new Step(
        Step.call("lease(30 s).put", id, value) + ", reopen and advance 45 s",
        run -> {
          WatchSteps.readAll(run);
          LeaseSteps.put(
              run,
              run.kv().lease(SHORT_LEASE),
              id,
              value,
              run.model.nowMillis() + SHORT_LEASE.toMillis());
          restart(run, run.stack::reopen);
          run.stack.advance(SHORT_LEASE.plusSeconds(15));
          run.checkContents();
        });
  }

  private static void restart(Run run, Runnable restart) {
    WatchSteps.acrossRestart(run, restart);
    // The store keeps the open leases, but their client is gone.
    run.holdings.leases.clear();
  }
}
