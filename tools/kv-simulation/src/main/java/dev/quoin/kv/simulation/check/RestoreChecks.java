package dev.quoin.kv.simulation.check;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that what a location and the nodes call restorable restores exactly, and that retention
 * keeps it.
 */
public final class RestoreChecks {
  private static final int SAMPLES_PER_WINDOW = 4;

  private final RestoreModel model;
  private final Duration promised;

  /** The moments that were restored since the last damage. */
  private final NavigableSet<Instant> restored = new TreeSet<>();

  private boolean hasDamage;
  private int restores;

  public RestoreChecks(RestoreModel model, Duration promised) {
    this.model = model;
    this.promised = promised;
  }

  public void damaged() {
    hasDamage = true;
    restored.clear();
  }

  public int restores() {
    return restores;
  }

  /**
   * Checks a copy of the location. {@code reported} has the moments that the nodes called
   * restorable then.
   */
  public void check(SimulatedLocation location, List<Instant> reported, World world) {
    try (Backups backups = location.open(world)) {
      List<Backups.Window> listed = backups.windows();
      if (listed.isEmpty() && hasDamage && restored.isEmpty()) {
        return;
      }
      List<Backups.Window> intact = verify(location.copy(), world);
      Instant horizon = listed.getLast().last().minus(promised);
      // The nodes learn of damage only when they next read or list the files.
      restored.addAll(hasDamage ? List.of() : reported);
      for (Instant moment : restored.tailSet(horizon)) {
        if (!covers(intact, moment)) {
          throw new AssertionError(
              "%s was called restorable, but only these are: %s".formatted(moment, intact));
        }
      }
      for (Backups.Window window :
          Stream.concat(listed.stream(), intact.stream()).distinct().toList()) {
        long first = window.first().toEpochMilli();
        long last = window.last().toEpochMilli();
        LongStream.concat(
                LongStream.of(first, last),
                world.random().longs(SAMPLES_PER_WINDOW, first, last + 1))
            .distinct()
            .mapToObj(Instant::ofEpochMilli)
            .forEach(moment -> restore(backups, moment, covers(intact, moment)));
      }
    }
  }

  private List<Backups.Window> verify(SimulatedLocation location, World world) {
    try (Backups backups = location.open(world)) {
      List<String> problems = backups.verify().problems();
      if (!hasDamage && !problems.isEmpty()) {
        throw new AssertionError("no file was damaged, but verification finds " + problems);
      }
      return backups.windows();
    }
  }

  private void restore(Backups backups, Instant moment, boolean isIntact) {
    try {
      model.check(backups.at(moment));
      restores++;
      if (isIntact) {
        restored.add(moment);
      }
    } catch (KvException e) {
      if (isIntact || e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
    }
  }

  private static boolean covers(List<Backups.Window> windows, Instant moment) {
    return windows.stream()
        .anyMatch(window -> !moment.isBefore(window.first()) && !moment.isAfter(window.last()));
  }
}
