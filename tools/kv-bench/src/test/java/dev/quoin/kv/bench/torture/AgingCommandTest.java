package dev.quoin.kv.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AgingCommandTest {
  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(TortureCommand::new);

  @Test
  @Tag("campaign")
  void soakTestCommandReportsItsLastRoundAndTheReopenTime() {
    int code =
        torture(
            "--aging --workloads queue,expiring-queue --keys 3000 --live 100 --writers 2 --unchanging-mib 1 --pause-millis 0 --kill-after 10 --heap 64m");

    assertThat(code).as("%s", bench.output()).isZero();
    assertThat(bench.output())
        .containsPattern("\n +10 +[1-9].*\\R +reopened in \\d+ ms")
        .contains("no violation");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "--aging --bank, --aging cannot",
    "--aging --minutes 1, --aging cannot",
    "--keys 100, --keys needs --aging",
    "--aging --keys 5, --keys: 5",
    "--aging --kill-after 11, --kill-after: 11",
    "--aging --pause-millis 0, --pause-millis: 0",
    "--aging --workloads stack, stack",
    "--aging --engine paper, paper"
  })
  void soakTestCommandRejectsInvalidOptions(String arguments, String message) {
    assertThat(torture(arguments)).isEqualTo(2);
    assertThat(bench.output()).contains(message);
  }

  private int torture(String arguments) {
    List<String> all = new ArrayList<>(List.of(arguments.split(" ")));
    all.add("--data=" + directory);
    return bench.execute(all.toArray(String[]::new));
  }
}
