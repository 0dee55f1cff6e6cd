package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The combinations of command, result and delivery that replicas have executed. Thread-safe.
 *
 * <p>A delivery counts as repeated if the replica has executed the same submission since it was
 * opened. This class lists the combinations to expect, so add a new command here.
 */
public final class Reach {
  private static final String FAILED_CHECK = "FailedCheck";
  private static final String SESSION_EXPIRED = "SessionExpired";
  private static final String NOT_SERVING = "NotServing";

  /** The result of a copy that arrives after its sender has acknowledged the first result. */
  private static final String FORGOTTEN = "Forgotten";

  private record Combination(String command, String result, boolean isRepeated) {}

  private record Sequence(long session, long number) {}

  private final List<Combination> expected = new ArrayList<>();
  private final Set<Combination> reached = ConcurrentHashMap.newKeySet();

  public Reach() {
    inSession("Put", "Written", "ConditionFailed", "Locked");
    inSession("Delete", "Deleted", "ConditionFailed", "Locked");
    inSession("Batch", "Written", "Locked");
    inSession("WriteAll", "Transacted");
    inSession("DeleteRange", "Deleted", "Locked");
    inSession("Increment", "Updated", "Refused", "Locked");
    inSession("Append", "Updated", "Refused", "Locked");
    inSession("Expire", "Updated", "Locked");
    inSession("Transact", "Transacted", FAILED_CHECK, "Refused", "Locked");
    inSession("Prepare", "Prepared", FAILED_CHECK, "Aborted", "Refused", "Locked");
    inSession("Decide", "Decided", FAILED_CHECK, "Aborted", "Refused", "Locked");
    inSession("Decline", FAILED_CHECK);
    expected.add(new Combination("Decline", "Decided", true));
    repeatable("Abort", "Aborted", "Decided");
    repeatable("Resolve", "Done", "Locked");
    repeatable("Forget", "Done");
    repeatable("SetRole", "Updated", "Refused");
    repeatable("ResumeFill", "Filled", "Refused");
    repeatable("Fill", "Filled", "Refused");
    once("RegisterSession", "Done");
    once("RegisterSession", NOT_SERVING);
    once("Advance", "Done");
    for (String cleanup :
        List.of("ExpireSessions", "RemoveExpired", "RemoveStale", "Evict", "Purge")) {
      once(cleanup, "Deleted");
    }
  }

  private void inSession(String command, String... results) {
    repeatable(command, results);
    repeatable(command, SESSION_EXPIRED, NOT_SERVING);
    expected.add(new Combination(command, FORGOTTEN, true));
  }

  private void repeatable(String command, String... results) {
    for (String result : results) {
      once(command, result);
      expected.add(new Combination(command, result, true));
    }
  }

  private void once(String command, String result) {
    expected.add(new Combination(command, result, false));
  }

  /**
   * Records the commands of one replica.
   *
   * @param executed identifies the commands that this replica has executed since it was opened
   */
  void record(List<LogEntry> entries, List<List<Result>> results, Set<Object> executed) {
    for (int entry = 0; entry < entries.size(); entry++) {
      for (int i = 0; i < results.get(entry).size(); i++) {
        Submission submission = entries.get(entry).submissions().get(i);
        String command = submission.command().getClass().getSimpleName().replace("Operation", "");
        reached.add(
            new Combination(
                command, name(results.get(entry).get(i)), isRepeated(submission, executed)));
      }
    }
  }

  private static boolean isRepeated(Submission submission, Set<Object> executed) {
    if (submission.session() != Submission.NO_SESSION) {
      return !executed.add(new Sequence(submission.session(), submission.sequence()));
    }
    return KeyspaceStateMachine.ignoresRole(submission.command())
        && !executed.add(submission.command());
  }

  private static String name(Result result) {
    if (result instanceof Result.Transacted done
        && done.failedCheck() != Result.Transacted.ALL_HOLD) {
      return FAILED_CHECK;
    } else if (result.equals(KeyspaceStateMachine.NOT_SERVING)) {
      return NOT_SERVING;
    } else if (result instanceof Result.Refused refused && refused.outcome() == Outcome.IN_DOUBT) {
      return refused.code() == ErrorCode.SESSION_EXPIRED ? SESSION_EXPIRED : FORGOTTEN;
    }
    return result.getClass().getSimpleName();
  }

  /** Implements {@code Simulation#unreached}. */
  public List<String> unreached() {
    Map<String, List<String>> results = new LinkedHashMap<>();
    for (Combination each : expected) {
      if (!reached.contains(each)) {
        String delivery = each.command() + (each.isRepeated() ? ", repeated: " : ", first: ");
        results.computeIfAbsent(delivery, key -> new ArrayList<>()).add(each.result());
      }
    }
    return results.entrySet().stream()
        .map(line -> line.getKey() + String.join(", ", line.getValue()))
        .toList();
  }
}
