package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Isolated, because the memory budget belongs to the process. */
@Isolated
@Tag("campaign")
@Timeout(300)
final class ReplacedDisksTest {
  private static final int ENTRIES = 200_000;
  private static final int IN_FLIGHT = 500;
  private static final Bytes VALUE = utf8("v".repeat(100));

  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  @Test
  void replacingEachDiskAsSoonAsTheLastMemberIsReadyLosesNothingAndFailsNoCall() {
    List<KvMember> all = new ArrayList<>(members.cluster(home, 3, UnaryOperator.identity()));
    fill(keyspace(all.get(0)));
    long written = ENTRIES;

    for (int wiped = 0; wiped < 3; wiped++) {
      AtomicBoolean isReady = new AtomicBoolean();
      List<CompletableFuture<Integer>> loads = new ArrayList<>();
      for (int other = 1; other < 3; other++) {
        Keyspace through = keyspace(all.get((wiped + other) % 3));
        String prefix = "load-%s-%s-".formatted(wiped, other);
        loads.add(
            CompletableFuture.supplyAsync(
                () -> load(through, prefix, isReady), Platform.system().scheduler()::execute));
      }
      try {
        all.get(wiped).close();
        KvMember empty = members.start(members.builder(home.resolve("new"), wiped, 3));
        all.set(wiped, empty);
        empty.awaitCluster(Members.TIMEOUT);
      } finally {
        isReady.set(true);
      }
      written += loads.stream().mapToInt(CompletableFuture::join).sum();
    }

    assertThat(written).isGreaterThan(ENTRIES);
    assertThat(keyspace(all.get(0)).count(KeyRange.all())).isEqualTo(written);
  }

  private static Keyspace keyspace(KvMember member) {
    return member.kv().keyspace(Kv.DEFAULT_KEYSPACE);
  }

  private static void fill(Keyspace keyspace) {
    for (int from = 0; from < ENTRIES; from += IN_FLIGHT) {
      IntStream.range(from, from + IN_FLIGHT)
          .mapToObj(i -> keyspace.async().put(utf8("key-" + i), VALUE))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Writes new entries and reads old ones until it is stopped, and returns how many it wrote. */
  private static int load(Keyspace keyspace, String prefix, AtomicBoolean stops) {
    int count = 0;
    for (; !stops.get(); count++) {
      keyspace.put(utf8(prefix + count), VALUE);
      assertThat(keyspace.get(utf8("key-" + count * 7919L % ENTRIES))).isPresent();
    }
    return count;
  }
}
