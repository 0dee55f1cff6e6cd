package dev.quoin.kv.tck.search;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.WatchOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates steps that open, read and resume watches. A keyspace has at most one at a time. */
final class WatchSteps {
  private WatchSteps() {}

  static Step open(Inputs inputs) {
    String name = inputs.keyspace();
    KeyRange range = inputs.range();
    WatchOptions options =
        inputs.oneIn(2) ? WatchOptions.DEFAULT : WatchOptions.DEFAULT.withPrevious();
    boolean isTyped = inputs.oneIn(3);
    return new Step(
        Step.call(name + (isTyped ? ".typed().watch" : ".watch"), range, options),
        run -> {
          try (WatchCheck earlier = run.watches.remove(name)) {
            if (earlier != null) {
              earlier.read(Integer.MAX_VALUE);
            }
          }
          run.watches.put(name, new WatchCheck(run, name, range, options, isTyped));
        });
  }

  static Step read(Inputs inputs) {
    int limit = inputs.pick(List.of(1, 3, 100));
    return new Step(
        "read up to " + limit + " changes of each watch",
        run -> run.watches.values().forEach(watch -> watch.read(limit)));
  }

  static Step resume(Inputs inputs) {
    boolean atLastChange = inputs.oneIn(2);
    return new Step(
        "resume each watch from " + (atLastChange ? "its last change" : "its token"),
        run -> run.watches.values().forEach(watch -> watch.resume(watch.pause(atLastChange))));
  }

  static void readAll(Run run) {
    run.watches.values().forEach(watch -> watch.read(Integer.MAX_VALUE));
  }

  /**
   * Restarts the store. Each watch must then either miss nothing or report that it cannot resume.
   */
  static void acrossRestart(Run run, Runnable restart) {
    readAll(run);
    Map<WatchCheck, String> tokens = new LinkedHashMap<>();
    run.watches.values().forEach(watch -> tokens.put(watch, watch.pause(false)));
    restart.run();
    tokens.forEach((watch, token) -> {
      watch.allowLostHistory();
      watch.resume(token);
    });
    run.watches.values().removeIf(WatchCheck::hasEnded);
  }
}
