package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.storage.rocks.RocksEngine;
import dev.quoin.kv.storage.rocks.RocksOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.springframework.boot.SpringApplication;

/** Tests an application that upgrades Quoin, but keeps an older library. */
@Tag("integration")
@Tag("compatibility")
final class ReleasedLibrariesTest {
  @TempDir Path directory;

  @Test
  void grpcTransportNamesTheProtobufVersionToSet() throws Exception {
    assertThat(outputWith("protobuf-java", GrpcApplication.class))
        .hasSize(3)
        .allMatch(line -> line.matches("UNSUPPORTED .*protobuf-java to 4\\.\\d+\\.\\d+"));
  }

  @Test
  void nettyTransportNamesNetty42() throws Exception {
    assertThat(outputWith("netty-[a-z0-9-]+", NettyApplication.class))
        .filteredOn(line -> line.startsWith("UNSUPPORTED"))
        .hasSize(3)
        .allMatch(line -> line.contains("needs Netty 4.2"));
  }

  @Test
  void starterRefusesSpringBoot3() throws Exception {
    assertThat(outputWith("spring-boot", SpringApplicationOnBoot3.class))
        .contains("Quoin's starter needs Spring Boot 4, but the application has 3.5.16.");
  }

  /** Kafka Streams brings this version. */
  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void storeOpensWritesAndReopensOnTheLowestRocksDb() throws Exception {
    assertThat(outputWith("rocksdbjni", RocksApplication.class))
        .containsExactly("1", "2", "10.1.3");
  }

  /** Runs a program with the jars that the build has copied for these artifacts instead of ours. */
  private List<String> outputWith(String artifacts, Class<?> program) throws Exception {
    String jar = ".*[/\\\\](" + artifacts + ")-[0-9][^/\\\\]*\\.jar";
    List<String> path = new ArrayList<>();
    try (Stream<Path> old = Files.list(Path.of("target/released"))) {
      old.map(Path::toString).filter(file -> file.matches(jar)).forEach(path::add);
    }
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(file -> !file.matches(jar))
        .forEach(path::add);
    Path output = directory.resolve("output");
    Process process = Release.run(path, program, output, directory.resolve("data").toString());
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    return Files.readAllLines(output).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("WARNING"))
        .toList();
  }

  private static void printFailure(Runnable call) {
    try {
      call.run();
    } catch (KvException e) {
      System.out.println(e.code() + " " + e.getMessage());
    }
  }

  static final class NettyApplication {
    void main(String[] arguments) {
      String settings =
          "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }"
              .formatted(arguments[0]);
      printFailure(NettyTransport::client);
      printFailure(NettyTransport::peer);
      printFailure(() -> Node.start(NodeConfig.parse(settings, "test", Map.of())).close());
    }
  }

  static final class SpringApplicationOnBoot3 {
    void main() {
      try {
        SpringApplication.run(Object.class).close();
      } catch (RuntimeException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  static final class RocksApplication {
    void main(String[] arguments) {
      for (int opened = 0; opened < 2; opened++) {
        try (Kv kv = EmbeddedKv.open(RocksEngine.open(RocksOptions.at(Path.of(arguments[0]))))) {
          System.out.println(kv.keyspace("counters").increment(Bytes.utf8("runs"), 1));
        }
      }
      System.out.println(RocksDB.rocksdbVersion());
    }
  }

  static final class GrpcApplication {
    void main() {
      printFailure(GrpcTransport::client);
      printFailure(GrpcTransport::server);
      printFailure(GrpcTransport::peer);
    }
  }
}
