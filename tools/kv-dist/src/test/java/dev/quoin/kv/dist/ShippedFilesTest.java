package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.dist.Distribution.Answer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Passes shipped files to the programs that read them, which {@code .ci/install} installs. */
@Tag("campaign")
@EnabledOnOs(OS.LINUX)
class ShippedFilesTest {
  private static final Answer SILENT = new Answer(0, "", "");

  @TempDir static Path directory;

  private static Distribution kv;

  @BeforeAll
  static void unpack() throws Exception {
    kv = Distribution.unpack(Files.createDirectory(directory.resolve("with spaces in it")));
  }

  @Test
  void systemdUnitAndManPageValidateWithoutWarnings() throws Exception {
    // systemd also checks that the program exists.
    String unit =
        Files.readString(kv.home().resolve("share/systemd/quoin.service"))
            .replace("/opt/quoin/bin/kv", "/bin/true");
    Path file = Files.writeString(directory.resolve("quoin.service"), unit);
    assertThat(kv.run(Path.of("systemd-analyze"), "", "verify", "--man=no", file))
        .isEqualTo(SILENT);
    Path page = kv.home().resolve("share/man/man1/kv.1");
    assertThat(kv.run(Path.of("groff"), "", "-man", "-Kutf8", "-ww", "-z", page)).isEqualTo(SILENT);
  }

  @Test
  void composeFileValidatesWithoutWarnings() throws Exception {
    Path file = Manifests.DEPLOY.resolve("compose.yaml").toAbsolutePath();
    assertThat(kv.run(Path.of("docker-compose"), "", "--file", file, "config", "--quiet"))
        .isEqualTo(SILENT);
  }

  /** The base image is not pulled, so the host's shell only checks the syntax of each RUN. */
  @Test
  void buildahBuildsTheDockerfileOnAnEmptyBaseImage(@TempDir Path work) throws Exception {
    assumeTrue(
        kv.run(Path.of("unshare"), "", "--mount", "--net", "true").code() == 0, "no namespaces");
    Files.writeString(
        work.resolve("Dockerfile"),
        Files.readString(Manifests.DEPLOY.resolve("Dockerfile"))
            .replaceFirst("(?m)^FROM .*", "$0\nSHELL [\"/bin/sh\", \"-n\", \"-c\"]"));
    String script =
        """
        cd "$1"
        echo '{"default": [{"type": "insecureAcceptAnything"}]}' >policy.json
        store="--root=images --runroot=state --storage-driver=vfs"
        host=$(for path in /bin /lib*; do echo "--volume=$path:$path:ro"; done)
        buildah $store build --from=scratch --pull-never --signature-policy=policy.json \\
          --isolation=chroot $host --format=docker --tag=quoin --file="$1/Dockerfile" "$2" >&2
        buildah $store inspect --type=image \\
          --format='{{.Docker.Config.Entrypoint}} {{.Docker.Config.Cmd}}' quoin
        """;
    Path context = Distribution.ARCHIVES.toAbsolutePath().getParent();
    Answer built =
        kv.run(
            Path.of("unshare"), "", "--mount", "--net", "sh", "-ec", script, "sh", work, context);
    // A malformed JSON array is not an error in a Dockerfile, but becomes a shell command.
    assertThat(built.out())
        .as("%s", built.err())
        .isEqualTo("[/opt/quoin/bin/kv] [server --config /dev/null]");
  }

  @Test
  void zshCompletesCommandsAndOptionsFromTheFirstTab() throws Exception {
    String script =
        """
        export TERM=dumb SITE_FUNCTIONS=$1
        zmodload zsh/zpty
        zpty shell zsh -f -i
        zpty -w shell 'fpath+=($SITE_FUNCTIONS); autoload compinit; compinit -u -D'
        zpty -w shell 'kv() { echo "<$*>" }'
        for line in 'kv keysp\t' 'kv keyspace cre\t' 'kv get --endp\t' exit; do
          zpty -w shell $line
        done
        zpty -r shell
        """;
    Path functions = kv.home().resolve("share/zsh/site-functions");
    assertThat(kv.run(Path.of("zsh"), "", "-fc", script, "zsh", functions).out())
        .contains("<keyspace>", "<keyspace create>", "<get --endpoints>");
  }
}
