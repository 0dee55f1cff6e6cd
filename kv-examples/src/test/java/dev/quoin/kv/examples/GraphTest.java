package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraphTest {
  private Kv kv;
  private Graph graph;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv = EmbeddedKv.open(directory);
    graph = new Graph(kv);
    try (Graph.Session session = graph.begin()) {
      List.of("a", "ab", "b", "c").forEach(session::add);
      session.link("a", "b");
      session.link("ab", "c");
      session.commit();
    }
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void traversalSeesTheSessionsChangesAndConflictsWithNone() {
    try (Graph.Session reader = graph.begin();
        Graph.Session writer = graph.begin()) {
      reader.link("a", "c");
      assertThat(reader.neighbors(Set.of("a", "ab"))).containsExactly("b", "c");
      writer.remove("ab");
      writer.commit();

      reader.commit();
    }
    try (Graph.Session session = graph.begin()) {
      assertThat(session.neighbors(Set.of("c"))).containsExactly("a");
    }
  }

  @Test
  void edgeToAVertexThatWasRemovedMeanwhileIsNotStored() {
    try (Graph.Session linker = graph.begin();
        Graph.Session remover = graph.begin()) {
      linker.link("a", "c");
      remover.remove("c");
      remover.commit();

      assertThatThrownBy(linker::commit)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT));
    }
    try (Graph.Session session = graph.begin()) {
      assertThat(session.neighbors(Set.of("a", "ab"))).containsExactly("b");
    }
  }
}
