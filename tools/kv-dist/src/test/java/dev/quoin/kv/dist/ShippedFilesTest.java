package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.dist.Distribution.Answer;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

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

  @Test
  void composeResolvesTheDockerfileAndTheContextOfTheArchives() throws Exception {
    Path file = Manifests.DEPLOY.resolve("compose.yaml").toAbsolutePath();
    Answer resolved = kv.run(Path.of("docker-compose"), "", "--file", file, "config");
    JsonNode build = Manifests.yaml(resolved.out()).get(0).at("/services/n1/build");
    Path context = Path.of(build.get("context").asString());
    assertThat(context.resolve(build.get("dockerfile").asString()))
        .hasSameBinaryContentAs(Manifests.DEPLOY.resolve("Dockerfile"));
    assertThat(context.resolve("target/quoin-" + Distribution.VERSION + ".tar.gz")).isRegularFile();
  }

  @Test
  void imageUsesAJdkThatCiTests() throws Exception {
    String workflow = Files.readString(Manifests.DEPLOY.resolveSibling(".github/workflows/ci.yml"));
    String dockerfile = Files.readString(Manifests.DEPLOY.resolve("Dockerfile"));
    assertThat(Manifests.yaml(workflow).get(0).at("/jobs/test/strategy/matrix/jdk").values())
        .anyMatch(jdk -> dockerfile.contains("FROM eclipse-temurin:" + jdk + "-jre"));
  }

  /** A tag without the name of a release moves to each new Ubuntu. */
  @Test
  void imageNamesItsUbuntuRelease() throws Exception {
    assertThat(Files.readString(Manifests.DEPLOY.resolve("Dockerfile")))
        .containsPattern("(?m)^FROM eclipse-temurin:\\d+-jre-[a-z]+$");
  }

  @Test
  void systemdUnitRestartsANodeWhoseCertificateIsStillMissing() throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("early.conf"),
            "quoin.listeners.main.tls { certificate = late.pem, key = late.key }");
    assertThat(kv.run("server", "--config", config).code()).isEqualTo(2);
    assertThat(Files.readAllLines(kv.home().resolve("share/systemd/quoin.service")))
        .contains("Restart=on-failure", "SuccessExitStatus=143")
        .noneMatch(line -> line.startsWith("RestartPreventExitStatus"));
  }

  /** With a dynamic user, the state directory is only a link to the data. */
  @Test
  void systemdUnitRequiresTheVolumeOfItsData() throws Exception {
    assertThat(Files.readAllLines(kv.home().resolve("share/systemd/quoin.service")))
        .containsSubsequence("[Unit]", "RequiresMountsFor=/var/lib/private/quoin", "[Service]")
        .contains("DynamicUser=yes", "StateDirectory=quoin");
  }

  /** The base image is not pulled, so the host's shell only checks the syntax of each RUN. */
  @Test
  void buildahBuildsTheDockerfileOnAnEmptyBaseImage(@TempDir Path work) throws Exception {
    assumeTrue(
        kv.run(Path.of("unshare"), "", "--mount", "--net", "true").code() == 0, "no namespaces");
    Files.writeString(
        work.resolve("Dockerfile"),
        Files.readString(Manifests.DEPLOY.resolve("Dockerfile"))
            .replaceFirst(
                "(?m)^FROM eclipse-temurin.*",
                "FROM scratch\nSHELL [\"/bin/sh\", \"-n\", \"-c\"]"));
    String script =
        """
        cd "$1"
        echo '{"default": [{"type": "insecureAcceptAnything"}]}' >policy.json
        store="--root=images --runroot=state --storage-driver=vfs"
        host=$(for path in /bin /lib*; do echo "--volume=$path:$path:ro"; done)
        buildah $store build --pull-never --signature-policy=policy.json \\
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

  @Test
  void nodeJsSampleOfTheManualAlsoScansAnEmptyRange() throws Exception {
    Path root = Manifests.DEPLOY.toAbsolutePath().getParent();
    Path work = kv.home().getParent();
    String major = kv.run(Path.of("node"), "", "-p", "parseInt(process.versions.node)").out();
    assertThat(Integer.parseInt(major.strip()))
        .withFailMessage("Node.js %s is too old; install Node.js 26 or later", major.strip())
        .isGreaterThanOrEqualTo(26);
    Answer installed =
        kv.run(
            Path.of("npm"),
            "",
            "install",
            "--prefix=.",
            "--no-audit",
            "--ignore-scripts",
            "@grpc/grpc-js",
            "@grpc/proto-loader");
    assertThat(installed.code()).as("%s", installed.err()).isZero();
    Files.createSymbolicLink(
        work.resolve("proto"), root.resolve("kv-transport-grpc/src/main/proto"));
    String page = Files.readString(root.resolve("docs/reference/grpc.md"));
    String settings =
        "quoin { store.data = \"%s\", listeners.main { transport = grpc, endpoint = \"127.0.0.1:0\" } }"
            .formatted(work.resolve("store"));
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()))) {
      String sample =
          page.replaceFirst("(?s).*?```js\n(.*?)```.*", "$1")
              .replace("localhost:7401", node.endpoints().get("main").toString());
      assertThat(kv.run(Path.of("node"), sample).out()).endsWith("user:1 Alice\n");
      Answer empty = kv.run(Path.of("node"), sample.replace("'user:'", "'nobody:'"));
      assertThat(empty.code()).as("%s", empty.err()).isZero();
      assertThat(empty.out()).startsWith("Alice\n").doesNotContain("user:1");
    }
  }
}
