package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.storage.mmap.index.Inner;
import dev.quoin.kv.storage.mmap.index.KeyRun;
import dev.quoin.kv.storage.mmap.index.Keys;
import dev.quoin.kv.storage.mmap.index.Leaf;
import dev.quoin.kv.storage.mmap.index.Node;
import dev.quoin.kv.storage.mmap.index.TreeMerge;
import dev.quoin.kv.storage.mmap.index.TreeWalk;
import dev.quoin.kv.storage.mmap.index.View;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the tree with a sorted map, using keys that stress prefix compression and key heads. */
@Tag("extended")
class TreeMergeTest {
  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  enum Kind {
    NUMBERS(random -> key(random.nextInt(9_000))),
    RANDOM(random -> bytes(random, 16)),
    /** Zero-padded key heads cannot distinguish keys that consist of zeros. */
    ZEROS(random -> Bytes.copyOf(new byte[1 + random.nextInt(40)])),
    PREFIXES(random -> Bytes.utf8("a".repeat(1 + random.nextInt(300)))),
    TWO_LETTERS(random -> {
      byte[] key = new byte[1 + random.nextInt(12)];
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) (random.nextBoolean() ? 0 : 0xFF);
      }
      return Bytes.copyOf(key);
    }),
    FAR_APART(random ->
        Bytes.utf8("a-rather-long-prefix-%d-".formatted(random.nextInt(3)))
            .concat(bytes(random, 1 + random.nextInt(30))));

    final Function<Random, Bytes> next;

    Kind(Function<Random, Bytes> next) {
      this.next = next;
    }
  }

  private static Bytes bytes(Random random, int length) {
    byte[] key = new byte[length];
    random.nextBytes(key);
    return Bytes.copyOf(key);
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void indexTreeMatchesATreeMapAfterRandomBatchesOfPutsAndRemovals(Kind kind) throws Exception {
    long seed = Seeds.next("tree of " + kind);
    Random random = new Random(seed);
    RecordFixture records = new RecordFixture(24 << 20);
    TreeMap<Bytes, Long> model = new TreeMap<>();
    Node root = Leaf.EMPTY;
    for (int round = 0; round < 60; round++) {
      KeyRun run = new KeyRun();
      int removals = round % 10 == 9 ? 9 : 3;
      int count = 1 + random.nextInt(round % 7 == 0 ? 3_000 : 300);
      for (int i = 0; i < count; i++) {
        boolean removal = random.nextInt(10) < removals && !model.isEmpty();
        Bytes key = kind.next.apply(random);
        if (removal) {
          Bytes near = model.ceilingKey(key);
          key = near == null ? key : near;
        }
        long address = records.write(key, removal);
        run.add(records.segment(), Address.offset(address), address);
        if (removal) {
          model.remove(key);
        } else {
          model.put(key, address);
        }
      }
      run.sort();
      Node before = root;
      long entriesBefore = before.entries();
      root = TreeMerge.merge(root, run, records.keys());
      assertThat(before.entries())
          .as("entries of the tree before the merge")
          .isEqualTo(entriesBefore);
      check(root, model, records.keys(), random, "seed " + seed + ", round " + round);
    }
    root = TreeMerge.build(leaves(root), records.keys());
    check(root, model, records.keys(), random, "built from its leaves, seed " + seed);
  }

  @Test
  void indexTreeUsesAboutSeventeenBytesOfMemoryPerKey() throws Exception {
    RecordFixture records = new RecordFixture(24 << 20);
    Random random = new Random(5);
    Node root = Leaf.EMPTY;
    int keys = 200_000;
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      order.add(i);
    }
    Collections.shuffle(order, random);
    for (int from = 0; from < keys; from += 20_000) {
      KeyRun run = new KeyRun();
      for (int i = from; i < from + 20_000; i++) {
        long address = records.write(Bytes.utf8("key-%012d".formatted(order.get(i))), false);
        run.add(records.segment(), Address.offset(address), address);
      }
      run.sort();
      root = TreeMerge.merge(root, run, records.keys());
    }
    assertThat(root.entries()).isEqualTo(keys);
    assertThat(root.bytes() / (double) keys).isBetween(16.0, 20.0);
  }

  private static void check(
      Node root, NavigableMap<Bytes, Long> model, Keys keys, Random random, String label) {
    assertThat(root.entries()).as(label).isEqualTo(model.size());
    List<Long> expected = new ArrayList<>(model.values());
    TreeWalk walk = new TreeWalk(() -> new View(0, Map.of(1, root), keys), 1);
    walk.seek(null, 0, 0);
    assertThat(rest(walk)).as(label).isEqualTo(expected);
    walk.seekEnd();
    for (int i = expected.size() - 1; i >= 0; i--) {
      assertThat(walk.previous()).as(label).isEqualTo(expected.get(i));
    }
    assertThat(walk.previous()).isZero();
    for (int i = 0; i < 20 && !model.isEmpty(); i++) {
      Bytes key = new ArrayList<>(model.keySet()).get(random.nextInt(model.size()));
      byte[] bytes = (random.nextBoolean() ? key : key.concat(Bytes.utf8("\0"))).toByteArray();
      Map.Entry<Bytes, Long> next = model.ceilingEntry(Bytes.copyOf(bytes));
      walk.seek(bytes, 0, bytes.length);
      assertThat(walk.next()).as(label).isEqualTo(next == null ? 0L : next.getValue());
      assertThat(TreeMerge.find(root, bytes, 0, bytes.length, keys))
          .as(label)
          .isEqualTo(model.getOrDefault(Bytes.copyOf(bytes), 0L));
    }
  }

  private static List<Long> rest(TreeWalk walk) {
    List<Long> rest = new ArrayList<>();
    for (long address = walk.next(); address != 0; address = walk.next()) {
      rest.add(address);
    }
    return rest;
  }

  private static List<Leaf> leaves(Node node) {
    List<Leaf> leaves = new ArrayList<>();
    if (node instanceof Inner inner) {
      for (Node child : inner.children) {
        leaves.addAll(leaves(child));
      }
    } else if (node.entries() > 0) {
      leaves.add((Leaf) node);
    }
    return leaves;
  }
}
