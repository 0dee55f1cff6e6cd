package dev.quoin.kv.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.TestJvm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds uses of the common pool inside the JDK and libraries, which no architecture rule sees. */
@Tag("integration")
final class BlockedCommonPoolTest {
  @Test
  void everythingProceedsWhileTheApplicationOccupiesTheCommonPool(@TempDir Path directory)
      throws Exception {
    List<String> flags = List.of("--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1");

    assertThat(new TestJvm(flags, BlockedCommonPoolProgram.class, directory).run(0))
        .contains(BlockedCommonPoolProgram.END);
  }
}
