package dev.quoin.kv.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.TestJvm;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches all files of a store that encrypts, after a kill and after a clean stop. */
@Tag("integration")
class EncryptedFilesTest {
  private static final String KEY = "a-visible-key";
  private static final String VALUE = "a-confidential-value";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  enum Stack {
    EMBEDDED,
    STANDALONE,
    CLUSTER
  }

  @ParameterizedTest
  @EnumSource
  void noFileHoldsAPlainValue(Stack stack, @TempDir Path directory) throws Exception {
    int port = FreePorts.next(6);
    TestJvm writer =
        new TestJvm(List.of("-XX:TieredStopAtLevel=1"), Writer.class, stack, directory, port);

    assertThat(writer.runUntilKilled(done -> true, TestJvm.KILLED)).isOne();
    assertOnlyKeysArePlain(directory);

    try (Closers opened = new Closers()) {
      Writer.write(stack, directory, port, opened);
    }
    assertOnlyKeysArePlain(directory);
  }

  /** The keys show that the search would find text. */
  private static void assertOnlyKeysArePlain(Path directory) throws IOException {
    List<Path> withKeys = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, ISO_8859_1);
        assertThat(content.contains(VALUE)).as("%s holds a plain value", file).isFalse();
        if (content.contains(KEY)) {
          withKeys.add(file);
        }
      }
    }
    assertThat(withKeys).isNotEmpty();
  }

  static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) throws InterruptedException {
      write(
          Stack.valueOf(arguments[0]),
          Path.of(arguments[1]),
          Integer.parseInt(arguments[2]),
          new Closers());
      System.out.println("1.");
      // The limit ends a process whose test was itself killed.
      Thread.sleep(Duration.ofMinutes(5));
      System.exit(1);
    }

    static void write(Stack stack, Path directory, int port, Closers opened) {
      StorageEngineFactory engine = WrongSecretTest.encrypted(new MmapEngineFactory(), "a");
      Kv kv =
          switch (stack) {
            case EMBEDDED -> EmbeddedKv.open(WrongSecretTest.open(engine, directory));
            case STANDALONE -> standalone(engine, directory, port, opened);
            case CLUSTER -> cluster(directory, port, opened);
          };
      opened.add(kv::close);
      Codec<String> values =
          stack == Stack.CLUSTER ? EncryptingCodecTest.encrypted(Codec.utf8(), "a") : Codec.utf8();

      for (String name : List.of("kept", "dropped")) {
        var entries = kv.keyspace(name).withTimeout(TIMEOUT).typed(Codec.utf8(), values);
        entries.put(KEY, VALUE + 1);
        entries.put(KEY, VALUE + 2);
        entries.batch(batch -> batch.put(KEY, VALUE.repeat(2_000)));
        assertThat(entries.get(KEY).orElseThrow().value()).startsWith(VALUE);
      }
      kv.dropKeyspace("dropped");
      RecordStore shop = RecordStore.of(kv, "shop");
      var rows = shop.table("rows", String.class, values);
      rows.put(KEY, VALUE);
      rows.update(KEY, old -> old + 3);
      shop.queue("jobs", values).add(VALUE);
    }

    private static Kv standalone(
        StorageEngineFactory engine, Path directory, int port, Closers opened) {
      String settings =
          "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:%s\" }"
              .formatted(directory.toString().replace('\\', '/'), port);
      Node node =
          Node.builder()
              .settings(NodeSettings.parse(settings, "test", Map.of()))
              .engine(engine)
              .start();
      opened.add(node::close);
      return KvClient.builder()
          .transport(NettyTransport.client())
          .endpoints("127.0.0.1:" + port)
          .build();
    }

    private static Kv cluster(Path directory, int port, Closers opened) {
      String[] addresses =
          IntStream.range(0, 3)
              .mapToObj(i -> "m%s=127.0.0.1:%s/%s".formatted(i, port + 2 * i, port + 2 * i + 1))
              .toArray(String[]::new);
      List<KvMember> members = new ArrayList<>();
      for (String name : List.of("m0", "m1", "m2")) {
        KvMember member =
            KvMember.builder()
                .name(name)
                .directory(directory.resolve(name))
                .members(addresses)
                .start();
        opened.add(member::close);
        members.add(member);
      }
      members.forEach(member -> member.awaitCluster(TIMEOUT));
      return members.getFirst().kv();
    }
  }
}
