package dev.quoin.kv.cluster.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EntryIndexTest {
  private record Location(long position, int term, int bytes) {}

  @Test
  void entryIndexMatchesATreeMapUnderRandomOperations() {
    SplittableRandom random = new SplittableRandom(Seeds.next("EntryIndexTest"));
    EntryIndex run = new EntryIndex(1);
    TreeMap<Long, Location> model = new TreeMap<>();
    long first = 1;
    long next = 1;
    for (int step = 0; step < 20_000; step++) {
      int dice = random.nextInt(1000);
      if (dice < 900) {
        Location location =
            new Location(random.nextLong(), random.nextInt(), random.nextInt() >>> 1);
        run.add(location.position(), location.term(), location.bytes());
        model.put(next++, location);
      } else if (dice < 960) {
        long index = first + random.nextLong(next - first + 2) - 1;
        run.truncateFrom(index);
        model.tailMap(index, true).clear();
        next = Math.max(first, Math.min(next, index));
      } else if (dice < 980) {
        long index = first + random.nextLong(next - first + 3) - 1;
        run.startAt(index);
        model.headMap(index, false).clear();
        first = Math.max(first, index);
        next = Math.max(next, first);
      } else if (next > first) {
        long index = first + random.nextLong(next - first);
        Location moved = new Location(random.nextLong(), run.term(index), run.bytes(index));
        run.move(index, moved.position());
        model.put(index, moved);
      }
      assertThat(run.first()).isEqualTo(first);
      assertThat(run.next()).isEqualTo(next);
      assertThat(run.contains(first - 1) || run.contains(next)).isFalse();
      long probe = next > first ? first + random.nextLong(next - first) : 0;
      if (probe > 0) {
        assertThat(new Location(run.position(probe), run.term(probe), run.bytes(probe)))
            .isEqualTo(model.get(probe));
      }
    }
    model.forEach(
        (index, location) -> assertThat(run.position(index)).isEqualTo(location.position()));
  }
}
