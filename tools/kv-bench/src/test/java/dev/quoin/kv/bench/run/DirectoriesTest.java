package dev.quoin.kv.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DirectoriesTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void diskSpaceExcludesHolesAndPreallocation(@TempDir Path directory) throws Exception {
    Path log = Files.write(directory.resolve("a log"), new byte[8_192]);
    var _ =
        ChildProcess.output("fallocate", List.of("fallocate", "-n", "-l", "4M", log.toString()));
    try (RandomAccessFile sparse =
        new RandomAccessFile(directory.resolve("sparse").toFile(), "rw")) {
      sparse.setLength(4 << 20);
    }

    assertThat(Directories.allocatedBytes(directory)).isEqualTo(8_192);
  }
}
