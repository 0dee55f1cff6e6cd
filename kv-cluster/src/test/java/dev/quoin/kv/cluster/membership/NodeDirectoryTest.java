package dev.quoin.kv.cluster.membership;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDirectoryTest {
  private static final FileStore FILES = Platform.system().files();

  @TempDir Path path;

  private NodeDirectory open(String node, long diskId) {
    return NodeDirectory.open(FILES, path, node, () -> diskId);
  }

  private void assertOpenFails(ErrorCode code, String message) {
    assertThrown(code, () -> open("n1", 7), message);
  }

  @Test
  void nodeIdentitySurvivesReopeningTheDirectory() {
    try (NodeDirectory first = open("n1", 7)) {
      assertThat(first.identity()).isEqualTo(NodeIdentity.fresh("n1", 7));
      assertOpenFails(ErrorCode.IN_USE, "in use");
      first.save(first.identity().asFounder(new FoundingRecord("c", Map.of("n1", 7L, "n2", -2L))));
    }
    try (NodeDirectory again = open("n1", 8)) {
      assertThat(again.identity())
          .isEqualTo(
              NodeIdentity.fresh("n1", 7)
                  .asFounder(new FoundingRecord("c", Map.of("n1", 7L, "n2", -2L))));
      again.save(NodeIdentity.fresh("n1", 7).asJoiner("d").incarnation(3));
    }
    try (NodeDirectory again = open("n1", 8)) {
      assertThat(again.identity().id().text()).isEqualTo("n1#3");
      assertThat(again.identity().clusterId()).isEqualTo("d");
    }
  }

  @Test
  void openRejectsTheDirectoryOfAnotherNode() {
    open("n2", 7).close();
    assertOpenFails(ErrorCode.INVALID_ARGUMENT, "belongs to node n2, not to node n1");
  }

  @Test
  void clusterNodeRejectsAStandaloneStoreDirectoryAndSuggestsImportingIt() {
    ReferenceEngine.open(path, Platform.system(), StorageListener.NONE).close();
    assertOpenFails(ErrorCode.WRONG_ENGINE, "kv cluster create --from " + path);
  }

  @Test
  void catalogFileLoadsTheSavedStateOrAnEmptyStateIfItIsCorrupt() throws Exception {
    Path file = path.resolve("catalog");
    CatalogFile copy = new CatalogFile(FILES, file);
    assertThat(copy.load()).isEqualTo(CatalogState.EMPTY);
    CatalogState state =
        new CatalogState(
            "c",
            5,
            1,
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            0,
            0,
            Map.of(),
            Set.of(),
            Map.of(),
            Map.of(),
            CatalogState.EMPTY.lineage());
    copy.save(state);
    assertThat(new CatalogFile(FILES, file).load()).isEqualTo(state);
    FILES.replace(file, new byte[] {1, 2, 3, 4, 5, 6});
    assertThat(new CatalogFile(FILES, file).load()).isEqualTo(CatalogState.EMPTY);
  }

  @Test
  void openKeepsDsStoreFilesAndDoesNotTreatThemAsReplicas() throws Exception {
    open("n1", 7).close();
    Path replica = Files.createDirectories(path.resolve("groups/1"));
    Files.createFile(replica.resolve(".DS_Store"));
    Path kept = Files.createFile(path.resolve("groups/.DS_Store"));

    open("n1", 7).close();

    assertThat(FILES.list(path.resolve("groups"))).containsExactly(kept);
  }
}
