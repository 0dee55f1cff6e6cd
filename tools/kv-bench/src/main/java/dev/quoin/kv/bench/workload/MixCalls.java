package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.workload.Mix.Call;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The calls that one thread of a {@link Mix} makes, and their verification. */
final class MixCalls implements Phase.Operations {
  /** One call from its preparation to its verification. */
  private static final class Slot implements Contender.ValueSink {
    Call call = Call.GET;
    long index;

    /** The ordinal of a loaded key, or the number of an inserted one. */
    long target;

    boolean isInserted;
    int oldest;
    int bytesPut;
    Object key = "";
    Object value = "";
    @Nullable RacingScan scan;
    byte[] array = {};
    int offset;
    int length;

    @Override
    public void value(byte[] array, int offset, int length) {
      this.array = array;
      this.offset = offset;
      this.length = length;
    }
  }

  private final MixedStore shared;
  private final Contender store;
  private final Dataset data;
  private final RacingLedger ledger;
  private final Inserts inserts;
  private final Timetable timetable;
  private final Latencies.Recorder recorder;
  private final int thread;
  private final SplittableRandom random;
  private final Call[] draws;
  private final Slot[] slots;
  private Inserts.Progress inserted;
  private long nextInsert;
  private long bytesPut;

  MixCalls(
      MixedStore shared,
      Contender store,
      Timetable timetable,
      Latencies.Recorder recorder,
      int thread,
      int chunk) {
    this.shared = shared;
    this.store = store;
    this.data = shared.data;
    this.ledger = shared.ledger;
    this.inserts = shared.inserts;
    this.timetable = timetable;
    this.recorder = recorder;
    this.thread = thread;
    this.random = shared.random(thread);
    this.draws = shared.mix.draws();
    this.slots = new Slot[chunk];
    this.inserted = inserts.progress();
    Arrays.setAll(slots, _ -> new Slot());
  }

  @Override
  public void prepare(int number, long index) {
    if (number == 0 && shared.mix.has(Call.INSERT)) {
      inserted = inserts.progress();
      // A phase may have ended before the last inserts that it had prepared.
      nextInsert = inserted.next(thread);
    }
    Slot slot = slots[number];
    slot.index = index;
    slot.call = draws[random.nextInt(draws.length)];
    slot.length = -1;
    slot.scan = null;
    chooseKey(slot);
    byte[] key = slot.isInserted ? inserts.key(slot.target) : data.key(slot.target);
    slot.key = store.key(key);
    if (slot.call == Call.SCAN) {
      int limit = 1 + random.nextInt(Mix.MAX_SCAN_ENTRIES);
      slot.scan = new RacingScan(data, ledger, inserts, inserted, slot.target, limit);
    } else if (!slot.isInserted) {
      slot.oldest = ledger.oldest(slot.target);
    }
    if (slot.call.writes()) {
      byte[] value =
          slot.isInserted
              ? inserts.value(slot.target)
              : data.value(slot.target, ledger.begin(slot.target));
      slot.bytesPut = key.length + value.length;
      slot.value =
          store.value(
              value, data.expires(slot.isInserted ? inserts.base(slot.target) : slot.target));
    }
  }

  private void chooseKey(Slot slot) {
    slot.isInserted = slot.call == Call.INSERT;
    if (slot.isInserted) {
      slot.target = nextInsert;
      nextInsert += shared.mix.threads();
      return;
    }
    slot.target =
        switch (shared.mix.distribution()) {
          case UNIFORM -> random.nextLong(data.entries());
          case ZIPFIAN -> shared.popularity.at(shared.zipfian.next(random));
          case LATEST -> {
            long number = inserted.latest(shared.zipfian.next(random));
            if (number < 0) {
              yield shared.loadOrder.at(Math.floorMod(number, data.entries()));
            }
            slot.isInserted = slot.call != Call.SCAN;
            yield slot.isInserted ? number : inserts.base(number);
          }
        };
  }

  @Override
  public void run(int number) throws IOException {
    Slot slot = slots[number];
    timetable.await(slot.index);
    if (slot.scan != null) {
      store.scan(slot.key, slot.scan.limit(), slot.scan);
    } else if (gets(slot)) {
      var _ = store.get(slot.key, slot);
    }
    if (slot.call.writes()) {
      store.put(slot.key, slot.value);
    }
  }

  private static boolean gets(Slot slot) {
    return slot.call == Call.GET || slot.call == Call.RMW;
  }

  @Override
  public void verify(int number) {
    Slot slot = slots[number];
    if (slot.scan != null) {
      slot.scan.end();
    } else if (gets(slot) && slot.isInserted) {
      inserts.check(slot.target, slot.array, slot.offset, slot.length);
    } else if (gets(slot)) {
      data.check(
          slot.target,
          slot.oldest,
          ledger.newest(slot.target),
          slot.array,
          slot.offset,
          slot.length);
    }
    if (slot.call.writes()) {
      bytesPut += slot.bytesPut;
      if (slot.call == Call.INSERT) {
        inserts.record(thread);
      } else if (!slot.isInserted) {
        ledger.end(slot.target);
      }
    }
  }

  @Override
  public long latency(int number, long began, long ended) {
    long latency = timetable.latency(slots[number].index, began, ended);
    recorder.record(slots[number].call.writes(), timetable.elapsed(ended), latency);
    return latency;
  }

  /** Passes on the last latencies, and returns the size of all keys and values that were put. */
  long finish() {
    recorder.flush();
    return bytesPut;
  }
}
