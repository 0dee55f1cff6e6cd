package dev.quoin.kv.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the cluster benchmark on real nodes, and on etcd if it is installed. */
class ClusterCommandTest {

  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(ClusterCommand::new);

  private int shortRun(Path data, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of("--nodes=1", "--heap=64m", "--clients=8", "--readers=8", "--rate=100"));
    arguments.addAll(
        List.of("--keys=100", "--seconds=0.2", "--warmup=0.1", "--burn-in=0.1", "--repeats=1"));
    arguments.addAll(List.of("--data=" + data));
    arguments.addAll(List.of(more));
    return bench.execute(arguments.toArray(String[]::new));
  }

  @Test
  @Tag("campaign")
  void clusterBenchmarkReportsEveryWorkloadAndDeletesItsData() throws Exception {
    Path data = directory.resolve("data");
    Path json = directory.resolve("report/out.json");
    int code = shortRun(data, "--json=" + json);
    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .containsPattern("8 clients write +quoin")
        .containsPattern("100 writes/s offered +quoin")
        .containsPattern("1 client writes +quoin")
        .containsPattern("3 files synced +floor")
        .containsPattern("1 round trip +floor")
        .containsPattern("8 clients read +quoin")
        .containsPattern("16 threads write +quoin")
        .containsPattern("8 clients read and write +quoin")
        .contains("== ratios ==", "p50 / (one fsync + two round trips)")
        .doesNotContain("etcd");
    assertThat(json)
        .content()
        .contains("\"workload\" : \"offered\"", "\"p95Micros\"", "\"ratios\"");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  @Tag("campaign")
  void clusterBenchmarkRunsTheSameWorkloadsOnEtcd() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v etcd").start().waitFor() == 0,
        "etcd is not on the PATH");
    int port = FreePorts.next(2);
    String client = "127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + (port + 1);
    Process etcd =
        new ProcessBuilder(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=http://" + client,
                "--advertise-client-urls=http://" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcd.log").toFile())
            .start();
    try {
      int code =
          shortRun(directory.resolve("data"), "--workloads=writes,reads", "--etcd=" + client);
      assertThat(code).as(bench.output()).isZero();
      assertThat(bench.out())
          .containsPattern("8 clients write +etcd")
          .containsPattern("8 clients read +etcd")
          .contains("8 clients write: quoin / etcd", "8 clients read: quoin / etcd")
          .doesNotContain("writes/s offered");
    } finally {
      etcd.destroyForcibly().waitFor();
    }
  }

  @Test
  void clusterBenchmarkRejectsInvalidOptions() {
    assertThat(bench.execute("--workloads=sleep")).isEqualTo(2);
    assertThat(bench.err())
        .contains(
            "--workloads: sleep (expected: all or some of writes, offered, single, reads, threads, mixed)");
    assertThat(bench.execute("--endpoints=nowhere")).isEqualTo(2);
    assertThat(bench.execute("--etcd=nowhere")).isEqualTo(2);
    assertThat(bench.execute("--clients=0")).isEqualTo(2);
    assertThat(bench.execute("--readers=0")).isEqualTo(2);
    assertThat(bench.execute("--rate=0")).isEqualTo(2);
    assertThat(bench.execute("--seconds=0")).isEqualTo(2);
    assertThat(bench.execute("--burn-in=-1")).isEqualTo(2);
    assertThat(bench.execute("--nodes=0")).isEqualTo(2);
    assertThat(bench.execute("--heap=much")).isEqualTo(2);
    assertThat(bench.execute("-w", "xml")).isEqualTo(2);
  }
}
