package dev.quoin.kv.tck;

import dev.quoin.kv.tck.CrashOperation.Mix;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The plan for one run of a {@link CrashChild}.
 *
 * @param directory the directory of the engine
 * @param seed the seed from which the writes are derived
 * @param mix the durabilities that the writes use
 * @param point where the process crashes
 * @param at the occurrence of {@code point} at which it crashes; for {@link CrashPoint#OPENING} and
 *     {@link CrashPoint#CLOSING}, a delay in microseconds
 * @param turns the maximum number of writes per thread
 */
record CrashPlan(Path directory, long seed, Mix mix, CrashPoint point, int at, int turns) {
  static final int THREADS = 3;

  private static final int TURNS = 250;
  private static final List<Mix> MIXES = List.of(Mix.values());

  /** The first round uses all durabilities, because a quick run has no other. */
  static CrashPlan random(Path directory, int round, CrashPoint point, SplittableRandom random) {
    Mix mix = round == 0 ? Mix.ALL : MIXES.get(random.nextInt(MIXES.size()));
    int at =
        switch (point) {
          case ANYWHERE -> 1 + random.nextInt(THREADS * TURNS);
          case BEFORE_ACKNOWLEDGEMENT, COMPACTING, CHECKPOINTING -> 1 + random.nextInt(TURNS / 2);
          case SYNCING -> 1 + random.nextInt(20);
          case CLOSING -> random.nextInt(5_000);
          case OPENING -> random.nextInt(60_000);
          case FILE_OPERATION -> 1 + random.nextInt(random.nextBoolean() ? 40 : 1000);
        };
    int turns = point == CrashPoint.CLOSING ? 40 : TURNS;
    return new CrashPlan(directory, random.nextLong(), mix, point, at, turns);
  }

  /** Returns the directory of the checkpoint with this number. */
  Path checkpoint(int number) {
    return directory.resolveSibling(
        "%s-copy-%016x-%s".formatted(directory.getFileName(), seed, number));
  }

  CrashOperation operation(int thread, int turn) {
    return CrashOperation.of(seed, mix, thread, turn);
  }

  List<String> asArguments(EngineUnderTest subject) {
    List<String> arguments = new ArrayList<>();
    arguments.add(directory.toString());
    arguments.add(Long.toString(seed));
    arguments.add(mix.name());
    arguments.add(point.name());
    arguments.add(Integer.toString(at));
    arguments.add(Integer.toString(turns));
    arguments.addAll(subject.asArguments());
    return arguments;
  }

  /** The number of arguments that precede those of the engine. */
  static final int ARGUMENTS = 6;

  static CrashPlan fromArguments(String[] arguments) {
    return new CrashPlan(
        Path.of(arguments[0]),
        Long.parseLong(arguments[1]),
        Mix.valueOf(arguments[2]),
        CrashPoint.valueOf(arguments[3]),
        Integer.parseInt(arguments[4]),
        Integer.parseInt(arguments[5]));
  }
}
