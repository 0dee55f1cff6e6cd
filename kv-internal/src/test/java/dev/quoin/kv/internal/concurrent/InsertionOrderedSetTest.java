package dev.quoin.kv.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class InsertionOrderedSetTest {
  private final List<Object> elements = Stream.generate(Object::new).limit(100).toList();
  private final Set<Object> set = new InsertionOrderedSet<>();

  @Test
  void iteratesInTheOrderOfFirstInsertion() {
    set.addAll(elements);

    assertThat(set.add(elements.get(0))).isFalse();
    assertThat(List.copyOf(set)).isEqualTo(elements);
  }

  @Test
  void traversalSkipsAnElementThatIsRemovedMeanwhile() {
    set.addAll(elements);
    Iterator<Object> traversal = set.iterator();

    set.remove(elements.get(99));

    assertThat(traversal).toIterable().containsExactlyElementsOf(elements.subList(0, 99));
  }
}
