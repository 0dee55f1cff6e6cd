package dev.quoin.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares commands on a node, over each transport, with the same commands on a local store. */
@Tag("integration")
class RemoteCommandsTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  /** Runs a typical series of commands and returns their exit codes and output. */
  private List<String> session(Path file, Path expiring, Object... store) {
    List<String> seen = new ArrayList<>();
    for (String words :
        List.of(
            "put a 1",
            "put a 2 --if-absent",
            "put b 2 --if-absent",
            "get a",
            "get none",
            "load " + file,
            "count --prefix key",
            "scan --prefix key1 --limit 3",
            "scan --from a --to c --reverse -w json",
            "del a",
            "del a",
            "put  x",
            "scan --prefix zzz",
            "load " + expiring,
            "dump -",
            "dump - --format json")) {
      Answer answer = kv.run(words.split(" "), store);
      assertThat(answer.code()).as("%s: %s", words, answer.err()).isLessThan(3);
      seen.add(words + " -> " + answer.code() + " " + withoutVersions(answer.out()));
    }
    return seen;
  }

  private static String withoutVersions(String text) {
    return text.replaceAll("\"version\":\"[^\"]*\"", "version");
  }

  @Test
  void dumpRidesOutAnOverloadedNode() {
    AtomicInteger scans = new AtomicInteger();
    Entry entry = new Entry(Bytes.utf8("a"), Bytes.utf8("1"), new Version(1, 0));
    RequestHandler busy =
        (context, request, responder) -> {
          if (request instanceof Request.OpenSnapshot) {
            responder.answer(new Response.SnapshotOpened(Bytes.utf8("snapshot")), true);
          } else if (!(request instanceof Request.ReadSnapshot)) {
            responder.answer(Response.Done.INSTANCE, true);
          } else if (scans.incrementAndGet() <= 8) {
            responder.fail(KvException.notApplied(ErrorCode.OVERLOADED, "busy"));
          } else {
            responder.answer(new Response.Page(List.of(entry), false), true);
          }
        };
    try (var node =
        NettyTransport.server().listen(ListenOptions.at(Endpoint.parse("127.0.0.1:0")), busy)) {
      assertThat(kv.succeed("dump", "--format", "tsv", "--endpoints", node.endpoint()).out())
          .isEqualTo("a\t1\n");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HISTORY_GONE", "UNAVAILABLE"})
  void dumpToAFileStartsAgainWhenItsSnapshotIsLost(ErrorCode loss) {
    AtomicInteger snapshots = new AtomicInteger();
    AtomicInteger scans = new AtomicInteger();
    RequestHandler stopping =
        (context, request, responder) -> {
          if (request instanceof Request.OpenSnapshot) {
            snapshots.incrementAndGet();
            scans.set(0);
            responder.answer(new Response.SnapshotOpened(Bytes.utf8("snapshot")), true);
          } else if (!(request instanceof Request.ReadSnapshot)) {
            responder.answer(Response.Done.INSTANCE, true);
          } else if (snapshots.get() != 2 && scans.incrementAndGet() > 2) {
            responder.fail(KvException.notApplied(loss, "the node has stopped"));
          } else {
            Bytes value = Bytes.utf8("instant " + snapshots);
            Entry entry = new Entry(Bytes.utf8("a"), value, new Version(1, 0));
            responder.answer(new Response.Page(List.of(entry), snapshots.get() != 2), true);
          }
        };
    Path file = directory.resolve("dump.tsv");
    try (var node =
        NettyTransport.server().listen(ListenOptions.at(Endpoint.parse("127.0.0.1:0")), stopping)) {
      Object[] options = {"--format", "tsv", "--timeout", "2s", "--endpoints", node.endpoint()};
      assertThat(kv.succeed("dump", file, options).err()).contains("starts again");
      assertThat(file).content().isEqualTo("a\tinstant 2\n");

      assertThat(kv.run("dump", options).err()).contains("--no-snapshot");
      assertThat(snapshots).hasValue(3);
    }
  }

  @Test
  void commandsPrintTheSameOutputLocallyAndOverEachTransport() throws IOException {
    Path file = directory.resolve("records.tsv");
    StringBuilder records = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      records.append("key").append(i).append('\t').append("value ").append(i).append('\n');
    }
    Files.writeString(file, records);
    String session =
        "{\"key\":\"s\",\"value\":\"Alice\",\"expires\":\"2900-01-31T12:00:00.123Z\"}\n";
    Path expiring = Files.writeString(directory.resolve("sessions.json"), session);
    List<String> embedded = session(file, expiring, "--data", directory.resolve("embedded"));
    assertThat(embedded).contains("count --prefix key -> 0 3000\n", "get none -> 1 ");
    assertThat(embedded.getLast()).endsWith(session);
    try (Node first = TestNodes.standaloneWithGrpc(directory.resolve("first"));
        Node second = TestNodes.standaloneWithGrpc(directory.resolve("second"))) {
      String netty = first.endpoints().get("main").toString();
      assertThat(session(file, expiring, "--endpoints", netty)).isEqualTo(embedded);
      String grpc = second.endpoints().get("grpc").toString();
      assertThat(session(file, expiring, "--endpoints", grpc, "--transport", "grpc"))
          .isEqualTo(embedded);
      assertThat(kv.run("status", "--endpoints", first.endpoints().get("main")).out())
          .contains("engine: mmap")
          .contains("node: node-1");
    }
    assertThat(kv.run("count", "--data", directory.resolve("first")).out())
        .as("entries in the directory of the stopped node")
        .isEqualTo("3002\n");
  }

  @Test
  void refusedConnectionSuggestsStartingALocalCluster() throws IOException {
    Answer answer = kv.run("get", "a", "--endpoints", "localhost:" + FreePorts.next(1));
    assertThat(answer.code()).isEqualTo(3);
    assertThat(answer.err())
        .contains("connection refused")
        .contains("start a local cluster with 'kv dev'");
  }
}
