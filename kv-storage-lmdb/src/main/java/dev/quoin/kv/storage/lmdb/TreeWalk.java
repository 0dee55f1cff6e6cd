package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Visits the entries of one B+ tree and checks its structure, as far as possible without checksums.
 * Each page must carry its own number and be referenced only once, its keys must be sorted and
 * within the parent's bounds, and the tree must have the recorded number of entries. The walk
 * reports what is invalid and continues after it, unless the consumer of its findings throws.
 */
final class TreeWalk {
  /** A range of keys, in which null means unbounded. */
  private record Bounds(@Nullable Bytes from, @Nullable Bytes to) {
    static final Bounds ALL = new Bounds(null, null);

    boolean contains(Bytes key) {
      return (from == null || key.compareTo(from) >= 0) && (to == null || key.compareTo(to) < 0);
    }

    Bounds span(Bounds other) {
      return new Bounds(
          from == null || (other.from != null && from.compareTo(other.from) < 0)
              ? from
              : other.from,
          to == null || (other.to != null && to.compareTo(other.to) > 0) ? to : other.to);
    }

    @Override
    public String toString() {
      return "keys from %s to %s"
          .formatted(from == null ? "the start" : from, to == null ? "the end" : to);
    }
  }

  /** A page on the path from the root to the current entry. */
  private static final class Step {
    final Page page;

    /** The keys of the nodes, with null for one that is unreadable or not to be compared. */
    final List<@Nullable Bytes> keys = new ArrayList<>();

    final Bounds bounds;

    /** Wider bounds, which hold even if one key of a branch page is damaged. */
    final Bounds loose;

    int index = -1;

    Step(Page page, Bounds bounds, Bounds loose) {
      this.page = page;
      this.bounds = bounds;
      this.loose = loose;
    }

    Bounds between(int from, int to, Bounds outer) {
      return new Bounds(
          from > 0 ? keys.get(from) : outer.from, to < keys.size() ? keys.get(to) : outer.to);
    }
  }

  private final BitSet seen;
  private final MetaPage.Tree tree;
  private final @Nullable String table;
  private final Consumer<Damage> findings;
  private final Deque<Step> path = new ArrayDeque<>();
  private long entries;

  /**
   * Starts before the first entry.
   *
   * @param seen the pages that the walks of this commit have visited
   * @param table the table that the tree holds, or null for one of LMDB's own trees
   */
  TreeWalk(
      StorageFile file,
      MetaPage meta,
      MetaPage.Tree tree,
      BitSet seen,
      @Nullable String table,
      Consumer<Damage> findings) {
    this.seen = seen;
    this.tree = tree;
    this.table = table;
    this.findings = findings;
    if (tree.root() != -1 || tree.entries() != 0) {
      descend(() -> new Page(file, meta, tree.root()), Bounds.ALL, Bounds.ALL);
    }
  }

  /** Reads a node of a leaf page. */
  interface NodeReader<T> {
    T read(Page leaf, int index);
  }

  /** Returns the next entry that {@code reader} can read, or null at the end. */
  <T> @Nullable T next(NodeReader<T> reader) {
    while (!path.isEmpty()) {
      Step step = path.getFirst();
      int index = ++step.index;
      if (index == step.keys.size()) {
        path.pop();
        if (path.isEmpty() && entries != tree.entries()) {
          lost(
              null,
              step.page.describe(
                  "the tree has %s entries instead of %s".formatted(entries, tree.entries())));
        }
      } else if (step.page.isBranch()) {
        Bounds loose =
            step.between(index, index + 1, step.loose)
                .span(step.between(index - 1, index + 2, step.loose));
        descend(() -> step.page.child(index), step.between(index, index + 1, step.bounds), loose);
      } else {
        entries++;
        try {
          return reader.read(step.page, index);
        } catch (KvException e) {
          lost(step.keys.get(index), e.getMessage() + " (" + step.bounds + ")");
        }
      }
    }
    return null;
  }

  /** Marks a page as visited, and throws DAMAGED if it already was. */
  void claim(Page page) {
    if (seen.get(page.number())) {
      throw page.damaged("the page is referenced twice");
    }
    seen.set(page.number());
  }

  private void descend(Supplier<Page> child, Bounds bounds, Bounds loose) {
    Step step;
    try {
      step = new Step(child.get(), bounds, loose);
      for (int i = 0, nodes = step.page.nodes(); i < nodes; i++) {
        step.keys.add(comparableKey(step.page, i));
      }
      if (isForeign(step)) {
        throw step.page.damaged("the page does not belong here");
      }
      claim(step.page);
    } catch (KvException e) {
      lost(null, e.getMessage() + " (" + bounds + ")");
      return;
    }
    if (!step.page.hasOwnNumber()) {
      lost(null, step.page.describe("the header has the wrong page number (" + bounds + ")"));
    }
    if (!tree.hasIntegerKeys() && !isSorted(step)) {
      lost(null, step.page.describe("a key is unreadable or out of order (" + bounds + ")"));
    }
    path.push(step);
  }

  private @Nullable Bytes comparableKey(Page page, int index) {
    try {
      return tree.hasIntegerKeys() || (page.isBranch() && index == 0) ? null : page.key(index);
    } catch (KvException e) {
      return null; // isSorted reports it.
    }
  }

  /**
   * Returns whether a damaged pointer led to this page, rather than one of its keys being wrong.
   */
  private static boolean isForeign(Step step) {
    long outside =
        step.keys.stream().filter(key -> key != null && !step.loose.contains(key)).count();
    return outside > 1 || outside == step.keys.size();
  }

  private static boolean isSorted(Step step) {
    Bytes previous = Bytes.EMPTY;
    for (int i = step.page.isBranch() ? 1 : 0; i < step.keys.size(); i++) {
      Bytes key = step.keys.get(i);
      if (key == null || key.compareTo(previous) <= 0 || !step.bounds.contains(key)) {
        return false;
      }
      previous = key;
    }
    return true;
  }

  private void lost(@Nullable Bytes key, String description) {
    findings.accept(Damage.lost(table, table == null ? null : key, description));
  }
}
