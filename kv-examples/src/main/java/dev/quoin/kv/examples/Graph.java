package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * A small graph database whose users begin and commit its transactions. It is an example of a layer
 * that cannot use {@link Kv#transact}, because its own API has no callback.
 */
public final class Graph {
  private static final String VERTICES = "vertices";
  private static final String EDGES = "edges";

  private final Kv kv;

  /** Creates a graph in a store. */
  public Graph(Kv kv) {
    this.kv = kv;
  }

  /** Begins a session. */
  public Session begin() {
    return new Session(kv.begin());
  }

  /** The reads and changes up to a commit. Closing it without one discards the changes. */
  public static final class Session implements AutoCloseable {
    private final OpenTransaction tx;

    private Session(OpenTransaction tx) {
      this.tx = tx;
    }

    /** Adds a vertex, unless it exists. */
    public void add(String vertex) {
      if (tx.get(VERTICES, utf8(vertex)).isEmpty()) {
        tx.put(VERTICES, utf8(vertex), Bytes.EMPTY);
      }
    }

    /** Adds an edge. The commit fails if either vertex has been removed by then. */
    public void link(String from, String to) {
      for (String vertex : List.of(from, to)) {
        if (tx.get(VERTICES, utf8(vertex)).isEmpty()) {
          throw new NoSuchElementException(vertex);
        }
      }
      tx.put(EDGES, edgesOf(from).concat(utf8(to)), utf8(to));
      tx.put(EDGES, edgesOf(to).concat(utf8(from)), utf8(from));
    }

    /** Removes a vertex with its edges. The commit fails if it has gained one by then. */
    public void remove(String vertex) {
      for (Entry edge : tx.stream(EDGES, Scan.prefix(edgesOf(vertex))).toList()) {
        tx.delete(EDGES, edge.key());
        tx.delete(EDGES, edgesOf(edge.value().toUtf8()).concat(utf8(vertex)));
      }
      tx.delete(VERTICES, utf8(vertex));
    }

    /**
     * Returns the neighbors of some vertices. No change depends on them, so the reads are
     * unchecked, and a traversal never makes its session fail.
     */
    public Set<String> neighbors(Set<String> vertices) {
      Set<String> found = new TreeSet<>();
      List<Scan> scans = vertices.stream().map(vertex -> Scan.prefix(edgesOf(vertex))).toList();
      while (!scans.isEmpty()) {
        List<Page> pages = tx.unchecked().scanAll(EDGES, scans);
        pages.forEach(page -> page.entries().forEach(edge -> found.add(edge.value().toUtf8())));
        scans = pages.stream().map(Page::next).filter(Objects::nonNull).toList();
      }
      return found;
    }

    /** Applies the changes, or fails with {@code CONFLICT}. The caller may then begin again. */
    public void commit() {
      tx.commit();
    }

    /** Ends the session. It reports no conflict, since it promises no consistent reads. */
    @Override
    public void close() {
      tx.rollback();
    }

    /** The length keeps one name from being the prefix of another. */
    private static Bytes edgesOf(String vertex) {
      return utf8(vertex.length() + ":" + vertex);
    }
  }
}
