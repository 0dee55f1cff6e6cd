package dev.quoin.kv.tck.history;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Call;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds a history of one key. Values are letters; versions and times are small integers. */
final class HistoryBuilder {
  static final Bytes KEY = utf8("k");

  final List<Operation> operations = new ArrayList<>();
  private String session = "s";

  /** Sets the session of the following calls. */
  HistoryBuilder session(String other) {
    session = other;
    return this;
  }

  private HistoryBuilder add(int began, long ended, Call call) {
    operations.add(new Operation(session, KEY, began, ended, call));
    return this;
  }

  static Version version(int number) {
    return new Version(number, 0);
  }

  HistoryBuilder put(int began, int ended, String value, int version) {
    return add(began, ended, new Put(utf8(value), PutOptions.ALWAYS, Fate.DONE, version(version)));
  }

  HistoryBuilder expiringPut(int began, int ended, String value, int version) {
    PutOptions options = PutOptions.ALWAYS.expires(Expiry.after(Duration.ofMillis(1)));
    return add(began, ended, new Put(utf8(value), options, Fate.DONE, version(version)));
  }

  HistoryBuilder putIfAbsent(int began, int ended, String value, int version) {
    return add(
        began, ended, new Put(utf8(value), PutOptions.ifAbsent(), Fate.DONE, version(version)));
  }

  HistoryBuilder cas(int began, int ended, int expected, String value, int version) {
    PutOptions options = PutOptions.ifVersion(version(expected));
    return add(began, ended, new Put(utf8(value), options, Fate.DONE, version(version)));
  }

  HistoryBuilder refusedPutIfAbsent(int began, int ended, String value) {
    return add(began, ended, new Put(utf8(value), PutOptions.ifAbsent(), Fate.REFUSED, null));
  }

  HistoryBuilder refusedCas(int began, int ended, int expected, String value) {
    PutOptions options = PutOptions.ifVersion(version(expected));
    return add(began, ended, new Put(utf8(value), options, Fate.REFUSED, null));
  }

  HistoryBuilder failedPut(int began, int ended, String value) {
    return add(began, ended, new Put(utf8(value), PutOptions.ALWAYS, Fate.NOT_APPLIED, null));
  }

  HistoryBuilder inDoubtPut(int began, String value) {
    return inDoubtPut(began, value, PutOptions.ALWAYS);
  }

  HistoryBuilder inDoubtPut(int began, String value, PutOptions options) {
    return add(began, Operation.NEVER, new Put(utf8(value), options, Fate.IN_DOUBT, null));
  }

  HistoryBuilder delete(int began, int ended, boolean existed) {
    return add(began, ended, new Delete(DeleteOptions.ALWAYS, Fate.DONE, existed));
  }

  HistoryBuilder inDoubtDelete(int began) {
    return add(began, Operation.NEVER, new Delete(DeleteOptions.ALWAYS, Fate.IN_DOUBT, null));
  }

  HistoryBuilder get(int began, int ended, String value, int version) {
    return get(Consistency.LINEARIZABLE, began, ended, value, version);
  }

  HistoryBuilder get(Consistency consistency, int began, int ended, String value, int version) {
    Entry found = new Entry(KEY, utf8(value), version(version));
    return add(began, ended, new Read(consistency, found));
  }

  HistoryBuilder getAbsent(int began, int ended) {
    return getAbsent(Consistency.LINEARIZABLE, began, ended);
  }

  HistoryBuilder getAbsent(Consistency consistency, int began, int ended) {
    return add(began, ended, new Read(consistency, null));
  }

  List<Violation> violations() {
    return violations(operations);
  }

  static List<Violation> violations(List<Operation> operations) {
    History history = new History();
    operations.forEach(history::add);
    return history.violations();
  }
}
