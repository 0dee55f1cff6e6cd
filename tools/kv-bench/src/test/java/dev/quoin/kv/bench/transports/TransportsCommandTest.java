package dev.quoin.kv.bench.transports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.CommandRunner;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the transport benchmark against real servers in child processes. */
class TransportsCommandTest {
  @TempDir Path directory;

  private final CommandRunner bench = new CommandRunner(TransportsCommand::new);

  @Test
  @Tag("campaign")
  void transportBenchmarkReportsAllProtocolsAndTheirRatios() throws Exception {
    Path data = directory.resolve("data");
    Path json = directory.resolve("report/out.json");
    int code =
        bench.execute(
            "--quick",
            "--keys=200",
            "--heap=64m",
            "--seconds=0.05",
            "--warmup=0.02",
            "--connections=1,4",
            "--pipeline=1,4",
            "--data=" + data,
            "--json=" + json);
    assertThat(code).as(bench.output()).isZero();
    assertThat(bench.out())
        .containsPattern("get +4 +4 +native +mmap +pool")
        .containsPattern("set +4 +4 +resp +mmap +pool")
        .containsPattern("set +1 +1 +json +mmap +pool")
        .containsPattern("get +1 +4 +grpc +mmap +pool")
        .contains("== ratios ==")
        .contains("native / resp, server CPU time per op");
    assertThat(json).content().contains("\"serverCpuMicrosPerOp\"");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void anUnreachableRedisServerIsReported() throws Exception {
    // A port that is bound but not listening refuses connections.
    try (Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String redis = "--redis=127.0.0.1:" + reserved.getLocalPort();

      assertThat(bench.execute("--quick", "--keys=10", redis, "--data=" + directory)).isEqualTo(3);
      assertThat(bench.err()).contains("refused");
    }
  }

  @Test
  void transportBenchmarkRejectsInvalidOptions() {
    assertThat(bench.execute("--wires=carrier-pigeon")).isEqualTo(2);
    assertThat(bench.err())
        .contains("--wires: carrier-pigeon (expected: all or some of native, resp, json, grpc)");
    assertThat(bench.execute("--models=none")).isEqualTo(2);
    assertThat(bench.execute("--engines=none")).isEqualTo(2);
    assertThat(bench.execute("--operations=delete")).isEqualTo(2);
    assertThat(bench.execute("--connections=0")).isEqualTo(2);
    assertThat(bench.execute("--pipeline=0")).isEqualTo(2);
    assertThat(bench.execute("--redis=nowhere")).isEqualTo(2);
    assertThat(bench.execute("--seconds=0")).isEqualTo(2);
    assertThat(bench.execute("--operations=batch")).isEqualTo(2);
    assertThat(bench.execute("--heap=much")).isEqualTo(2);
    assertThat(bench.execute("-w", "xml")).isEqualTo(2);
  }
}
