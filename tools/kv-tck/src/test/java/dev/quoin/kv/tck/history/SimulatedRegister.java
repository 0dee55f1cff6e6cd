package dev.quoin.kv.tck.history;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Call;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Generates histories of a correct single-key store with concurrent clients. Each call takes effect
 * at a random moment between its start and its end; an in-doubt write does so later or never.
 */
final class SimulatedRegister {
  private static final Bytes KEY = HistoryBuilder.KEY;

  /** An in-flight call. */
  private final class Pending {
    final String session;
    final long began = now++;
    final int kind = random.nextInt(8);
    final Bytes value = utf8("v" + ++values);
    final @Nullable Version expected = lastObserved;
    final boolean inDoubt = kind >= 3 && random.nextInt(100) < percentInDoubt;
    @Nullable Call result;

    Pending(String session) {
      this.session = session;
    }

    void takeEffect() {
      result =
          switch (kind) {
            case 0, 1, 2 -> new Read(Consistency.LINEARIZABLE, entry);
            case 3, 4 -> put(PutOptions.ALWAYS, true);
            case 5 -> put(PutOptions.ifAbsent(), entry == null);
            case 6 ->
                expected == null
                    ? put(PutOptions.ALWAYS, true)
                    : put(
                        PutOptions.ifVersion(expected),
                        entry != null && entry.version().equals(expected));
            default -> delete();
          };
    }

    private Call put(PutOptions options, boolean holds) {
      if (holds) {
        entry = new Entry(KEY, value, new Version(++versions, 0));
      }
      return inDoubt
          ? new Put(value, options, Fate.IN_DOUBT, null)
          : new Put(
              value,
              options,
              holds ? Fate.DONE : Fate.REFUSED,
              holds && entry != null ? entry.version() : null);
    }

    private Call delete() {
      boolean existed = entry != null;
      entry = null;
      return new Delete(
          DeleteOptions.ALWAYS, inDoubt ? Fate.IN_DOUBT : Fate.DONE, inDoubt ? null : existed);
    }

    /** Returns this write as its client records it when the outcome is unknown. */
    private Call asInDoubt() {
      PutOptions options =
          kind == 5
              ? PutOptions.ifAbsent()
              : kind == 6 && expected != null ? PutOptions.ifVersion(expected) : PutOptions.ALWAYS;
      return kind == 7
          ? new Delete(DeleteOptions.ALWAYS, Fate.IN_DOUBT, null)
          : new Put(value, options, Fate.IN_DOUBT, null);
    }
  }

  private final SplittableRandom random;
  private final int percentInDoubt;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Pending> late = new ArrayList<>();
  private long now;
  private int values;
  private int versions;
  private @Nullable Entry entry;

  /** The version of the last acknowledged put, which the next compare-and-set expects. */
  private @Nullable Version lastObserved;

  private SimulatedRegister(SplittableRandom random, int percentInDoubt) {
    this.random = random;
    this.percentInDoubt = percentInDoubt;
  }

  /** Returns a linearizable history. */
  static List<Operation> history(
      SplittableRandom random, int clients, int calls, int percentInDoubt) {
    SimulatedRegister register = new SimulatedRegister(random, percentInDoubt);
    register.run(clients, calls);
    return register.operations;
  }

  private void run(int clients, int calls) {
    @Nullable Pending[] inFlight = new Pending[clients];
    int begun = 0;
    while (operations.size() < calls) {
      int client = random.nextInt(clients);
      Pending pending = inFlight[client];
      if (!late.isEmpty() && random.nextInt(4) == 0) {
        late.remove(random.nextInt(late.size())).takeEffect();
      }
      if (pending == null) {
        inFlight[client] = begun++ < calls ? new Pending("c" + client) : null;
      } else if (pending.inDoubt) {
        operations.add(
            new Operation(
                pending.session, KEY, pending.began, Operation.NEVER, pending.asInDoubt()));
        if (random.nextBoolean()) {
          late.add(pending);
        }
        inFlight[client] = null;
      } else if (pending.result == null) {
        pending.takeEffect();
      } else {
        operations.add(new Operation(pending.session, KEY, pending.began, now++, pending.result));
        if (pending.result instanceof Put put && put.version() != null) {
          lastObserved = put.version();
        }
        inFlight[client] = null;
      }
    }
  }
}
