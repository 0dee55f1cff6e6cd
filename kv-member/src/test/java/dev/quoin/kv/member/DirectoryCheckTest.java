package dev.quoin.kv.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("integration")
final class DirectoryCheckTest {
  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  @Test
  void startFailsIfTheListOmitsAnotherFounder() {
    members.cluster(home, 3, builder -> builder).forEach(KvMember::close);

    assertThatThrownBy(() -> members.start(members.builder(home, 0, 2)))
        .hasMessageContainingAll("member m0 cannot start", "omit [m2]");
  }

  @Test
  void startFailsOnTheDirectoryOfASingleMemberIfThreeAreListed() {
    try (KvMember alone = members.start(members.builder(home, 0, 1))) {
      alone.awaitCluster(Members.TIMEOUT);
    }

    assertThatThrownBy(() -> members.start(members.builder(home, 0, 3)))
        .hasMessageContainingAll("belongs to a cluster of", "correct the directory");
    members.start(members.builder(home, 0, 1)).awaitCluster(Members.TIMEOUT);
  }
}
