package dev.quoin.kv.tck;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Every kind of write, with time for background tasks in between, until an error is injected. */
final class ErrorScript {
  private static final int PASSES = 40;
  private static final Bytes VALUE = Bytes.copyOf(new byte[3000]);

  private final AgingTck kit;
  private final Kv kv;
  private final BatchLedger ledger;
  private final VirtualTime time;
  private final ErrorPlatform errors;

  ErrorScript(AgingTck kit, Kv kv, BatchLedger ledger, VirtualTime time, ErrorPlatform errors) {
    this.kit = kit;
    this.kv = kv;
    this.ledger = ledger;
    this.time = time;
    this.errors = errors;
  }

  /** Runs until the end of the call or task in which the platform throws its error, if any. */
  void run() {
    for (int pass = 0; pass < PASSES; pass++) {
      for (Runnable action : actions(pass)) {
        tolerate(action);
        if (errors.thrown() != null) {
          return;
        }
      }
    }
  }

  private List<Runnable> actions(int pass) {
    Keyspace batches = kv.keyspace(BatchLedger.KEYSPACE);
    Keyspace other = kv.keyspace("other");
    Bytes key = utf8("key-" + pass);
    List<Runnable> actions = new ArrayList<>();
    actions.add(() -> write(pass, batches::batch));
    actions.add(() -> write(pass + 1, this::transact));
    actions.add(() -> write(pass + 2, batch -> await(batches.async().batch(batch))));
    actions.add(() -> other.put(key, VALUE));
    actions.add(() -> other.expire(key, Expiry.after(Duration.ofSeconds(1))));
    actions.add(() -> time.advance(Duration.ofMillis(pass % 10 == 1 ? 3000 : 1)));
    if (pass == 2) {
      actions.add(() -> other.increment(utf8("counter"), 1));
      actions.add(() -> other.append(key, key));
      actions.add(() -> other.delete(key));
      actions.add(() -> other.deleteRange(KeyRange.all()));
      actions.add(this::lock);
    } else if (pass == PASSES - 10) {
      actions.add(() -> kit.dropKeyspace(kv, other.name()));
    }
    return actions;
  }

  private void write(int number, Consumer<Batch> call) {
    int group = number % BatchLedger.GROUPS;
    Batch batch = ledger.next(group);
    ledger.write(group, () -> call.accept(batch));
  }

  private void transact(Batch batch) {
    kv.transact(transaction -> {
      for (Batch.Write write : batch.writes()) {
        if (write instanceof Batch.Put put) {
          transaction.put(BatchLedger.KEYSPACE, put.key(), put.value(), put.expiry());
        } else {
          transaction.delete(BatchLedger.KEYSPACE, write.key());
        }
      }
      return true;
    });
  }

  private void lock() {
    try (Lease lease = kv.lease(Duration.ofSeconds(3))) {
      lease.put("other", utf8("leased"), VALUE);
      Hold hold = lease.lock("lock-" + time.nanos()).tryLock().orElseThrow();
      time.advance(Duration.ofMillis(1500));
      hold.close();
    }
  }

  private void await(CompletableFuture<?> call) {
    tolerate(time::run);
    for (int second = 0; second < 60 && !call.isDone(); second++) {
      tolerate(() -> time.advance(Duration.ofSeconds(1)));
    }
    if (!call.isDone()) {
      throw new AssertionError("an asynchronous batch did not complete within a minute");
    }
    ErrorRecoveryCheck.join(call);
  }

  /** Accepts the injected error from a call or a task, and a failure that it has caused. */
  private void tolerate(Runnable action) {
    try {
      action.run();
    } catch (KvException | CompletionException | VirtualMachineError e) {
      if (errors.thrown() == null) {
        throw e;
      }
    }
  }
}
