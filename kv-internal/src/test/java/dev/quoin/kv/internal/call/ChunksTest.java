package dev.quoin.kv.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.call.Chunks.Access;
import dev.quoin.kv.internal.call.Chunks.Command;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChunksTest {
  private static final String SPREAD = "spread";
  private static final String SINGLE = "single";
  private static final int OTHERS = 10;

  private static final ShardMap MAP =
      new ShardMap(
          "cluster",
          1,
          Map.of(),
          Map.of(
              "pool",
              new ShardMap.Pool(
                  "pool",
                  LongStream.range(0, 3)
                      .mapToObj(group -> new ShardMap.Shard(group, List.of(), null))
                      .toList())),
          Map.of(
              SPREAD, new ShardMap.KeyspaceRoute(SPREAD, 1, "pool", RouteRule.tag(), 480, 100),
              SINGLE, new ShardMap.KeyspaceRoute(SINGLE, 2, "pool", RouteRule.single(), 480, 100)));

  private final BusyKeys busy = new BusyKeys();

  private static List<Command> commands(Access access, String prefix, int count) {
    return new ArrayList<>(
        IntStream.range(0, count)
            .mapToObj(i -> new Command(Bytes.utf8(prefix + i), access))
            .toList());
  }

  private static long countShards(List<Command> chunk) {
    return chunk.stream().map(it -> MAP.shard(MAP.keyspace(SPREAD), it.key())).distinct().count();
  }

  private List<Chunks> beginOthers(String keyspace, List<Command> commands) {
    return IntStream.range(0, OTHERS)
        .mapToObj(_ -> new Chunks(commands, keyspace, MAP, busy))
        .toList();
  }

  private List<List<Command>> attempts(String keyspace, List<Command> commands) {
    return attempts(keyspace, commands, List::size);
  }

  /** Returns the attempted chunks, and checks that each command has ended once and in order. */
  private List<List<Command>> attempts(
      String keyspace, List<Command> commands, ToIntFunction<List<Command>> applied) {
    List<List<Command>> attempts = new ArrayList<>();
    List<Command> ended = new ArrayList<>();
    Chunks chunks = new Chunks(commands, keyspace, MAP, busy);
    while (chunks.hasNext()) {
      List<Command> chunk = commands.subList(chunks.start(), chunks.next());
      int count = chunk.size() == 1 ? 1 : applied.applyAsInt(chunk);
      attempts.add(chunk);
      ended.addAll(chunk.subList(0, count));
      chunks.finish(count);
    }
    assertThat(ended).isEqualTo(commands);
    return attempts;
  }

  @ParameterizedTest
  @EnumSource
  void pipelineOnItsOwnKeysIsOneChunk(Access access) {
    beginOthers(SPREAD, commands(Access.WRITE, "other", 20));

    assertThat(attempts(SPREAD, commands(access, "k", 1_000))).hasSize(1);
  }

  @Test
  void standaloneNodeBeginsOnlyRewritesWithAShortChunk() {
    assertThat(new Chunks(commands(Access.WRITE, "k", 1_000), SINGLE, null, busy).next())
        .isEqualTo(1_000);
    assertThat(new Chunks(commands(Access.REWRITE, "k", 1_000), SINGLE, null, busy).next())
        .isEqualTo(128);
  }

  @Test
  void fewCommandsShareNoTransactionAcrossShards() {
    List<Command> commands = commands(Access.REWRITE, "k", 3);

    assertThat(countShards(commands)).isGreaterThan(1);
    assertThat(attempts(SPREAD, commands)).hasSize(3);
    assertThat(attempts(SINGLE, commands)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "REWRITE"})
  void shortPipelineOnBusyKeysTakesNoLocks(Access access) {
    List<Command> commands = commands(access, "k", 50);
    beginOthers(SPREAD, commands);

    assertThat(attempts(SPREAD, commands)).allMatch(chunk -> countShards(chunk) == 1);
  }

  @Test
  void writesToBusyKeysStayTogetherOnOneShardOrIfTheyAreMany() {
    List<Command> commands = commands(Access.WRITE, "k", 1_000);
    beginOthers(SPREAD, commands);

    assertThat(attempts(SPREAD, commands)).hasSize(1);
    assertThat(attempts(SINGLE, commands.subList(0, 3))).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "REWRITE"})
  void oneBusyKeyIsNotLockedAndDoesNotSlowTheRest(Access access) {
    List<Command> commands = commands(access, "k", 1_000);
    Command shared = commands.get(400);
    beginOthers(SPREAD, List.of(shared));

    assertThat(attempts(SPREAD, commands))
        .hasSizeLessThan(10)
        .filteredOn(chunk -> chunk.contains(shared))
        .singleElement()
        .matches(chunk -> countShards(chunk) == 1);
  }

  @Test
  void keysStayBusyForOnePipelineAfterTheOthersHaveEnded() {
    List<Command> commands = commands(Access.REWRITE, "k", 20);
    for (Chunks other : beginOthers(SPREAD, commands)) {
      while (other.hasNext()) {
        other.finish(other.next() - other.start());
      }
    }

    assertThat(attempts(SPREAD, commands)).hasSize(20);
    assertThat(attempts(SPREAD, commands)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "REWRITE"})
  void badCommandAnywhereCostsFewAttempts(Access access) {
    List<Command> commands = commands(access, "k", 1_000);
    for (int position = 0; position < commands.size(); position += 37) {
      Command bad = commands.get(position);

      assertThat(attempts(SPREAD, commands, chunk -> chunk.contains(bad) ? 0 : chunk.size()))
          .contains(List.of(bad))
          .hasSizeLessThan(50);
    }
  }

  @Test
  void conflictsThatGoOnWasteFewAttempts() {
    assertThat(attempts(SPREAD, commands(Access.REWRITE, "k", 1_000), _ -> 0))
        .filteredOn(chunk -> chunk.size() > 1)
        .hasSizeLessThan(50);
  }

  @Test
  void largeValuesAreNotReadManyTimes() {
    assertThat(
            attempts(
                    SPREAD,
                    commands(Access.REWRITE, "k", 1_000),
                    chunk -> Math.min(10, chunk.size()))
                .stream()
                .mapToInt(List::size)
                .sum())
        .isLessThan(4_000);
  }

  @Test
  void everyCommandEndsOnceAndInOrderWhateverIsApplied() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      List<Command> commands = new ArrayList<>();
      int keys = 1 + random.nextInt(200);
      for (int left = 1 + random.nextInt(200); left > 0; left--) {
        Access access = List.of(Access.values()).get(random.nextInt(1 + round % 3));
        commands.add(new Command(Bytes.utf8("k" + random.nextInt(keys)), access));
      }
      String keyspace = List.of(SPREAD, SINGLE, "absent").get(random.nextInt(3));
      beginOthers(keyspace, commands.subList(0, 1 + random.nextInt(commands.size())));

      assertThat(attempts(keyspace, commands, chunk -> random.nextInt(chunk.size() + 1)))
          .noneMatch(List::isEmpty);
    }
  }
}
