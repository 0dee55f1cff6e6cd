package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.ErrorCode.INVALID_ARGUMENT;
import static dev.quoin.kv.examples.WrongSecretTest.encrypted;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.member.KvMemberBuilder;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts members whose engines transform their values. */
@Tag("integration")
class EncryptedMemberTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final StorageEngineFactory MMAP = new MmapEngineFactory();
  private static final String SETTING = "cluster.accept-plain-log";

  @TempDir Path directory;

  private final int port = FreePorts.next(6);
  private final Closers started = new Closers();

  @AfterEach
  void stop() {
    started.close();
  }

  private KvMemberBuilder member(int number, int size, StorageEngineFactory engine) {
    return KvMember.builder()
        .name("m" + number)
        .directory(directory.resolve("m" + number))
        .members(
            IntStream.range(0, size)
                .mapToObj(i -> "m%s=127.0.0.1:%s/%s".formatted(i, port + 2 * i, port + 2 * i + 1))
                .toArray(String[]::new))
        .node(node -> node.engine(engine));
  }

  private KvMemberBuilder oneOfThree(int number, String password) {
    return member(number, 3, encrypted(MMAP, password)).setting(SETTING, "true");
  }

  private KvMember start(KvMemberBuilder builder) {
    KvMember member = builder.start();
    started.add(member::close);
    return member;
  }

  private Map<Path, List<Bytes>> replicasOf(String member) throws IOException {
    try (Stream<Path> paths = Files.walk(directory.resolve(member).resolve("groups"), 2)) {
      return paths
          .filter(path -> path.getFileName().toString().startsWith("engine-"))
          .collect(Collectors.toMap(path -> path, path -> WrongSecretTest.contents(MMAP, path)));
    }
  }

  @Test
  void memberWithAWrongSecretDoesNotStartAndKeepsItsReplicas() throws Exception {
    List<KvMember> first = IntStream.range(0, 3).mapToObj(i -> start(oneOfThree(i, "a"))).toList();
    first.forEach(member -> member.awaitCluster(TIMEOUT));
    for (int i = 0; i < 20; i++) {
      first.getFirst().kv().keyspace("users").withTimeout(TIMEOUT).put(utf8("u" + i), utf8("name"));
    }
    first.getFirst().close();
    Map<Path, List<Bytes>> before = replicasOf("m0");

    assertFails(INVALID_ARGUMENT, () -> start(oneOfThree(0, "b")), WrongSecretTest.REFUSAL);
    assertFails(INVALID_ARGUMENT, () -> start(member(0, 3, encrypted(MMAP, "a"))), SETTING);

    assertThat(replicasOf("m0")).hasSize(3).isEqualTo(before);
    KvMember again = start(oneOfThree(0, "a"));
    Awaits.until(again::isReady);
    first.getLast().close();
    assertThat(again.kv().keyspace("users").withTimeout(TIMEOUT).count(KeyRange.all()))
        .isEqualTo(20);
  }

  @Test
  void newMemberRefusesATransformUnderAnyDecoratorAndCanThenStartWithoutIt() {
    StorageEngineFactory hidden =
        encrypted(MMAP, "a").decorate(engine -> new ForwardingStorageEngine(engine) {});

    assertFails(
        INVALID_ARGUMENT, () -> start(member(0, 1, hidden)), "encrypted volume, or a Codec");

    KvMember member = start(member(0, 1, MMAP.decorate(engine -> engine)));
    member.awaitCluster(TIMEOUT);
    member.kv().keyspace("users").withTimeout(TIMEOUT).put(utf8("k"), utf8("v"));
  }

  @Test
  void memberStopsIfAFactoryOfItsOwnTransformsValues() throws Exception {
    StorageEngineFactory own =
        new StorageEngineFactory() {
          @Override
          public String name() {
            return MMAP.name();
          }

          @Override
          public StorageEngine open(
              Path at, Platform platform, StorageListener listener, Map<String, String> settings) {
            return encrypted(MMAP, "a").open(at, platform, listener, settings);
          }
        };

    KvMember member = start(member(0, 1, own));

    Awaits.until(() -> member.problem().orElse("").contains(SETTING));
    assertThat(member.isReady()).isFalse();
  }
}
