package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.TransformingEngine;
import dev.quoin.kv.spi.storage.ValueTransform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.EngineDecoratorTck;
import java.nio.file.Path;
import java.util.Map;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AesGcmTest extends EngineDecoratorTck {
  private static final Bytes SECRET = utf8("a value that must not reach the disk");

  static AesGcm cipher(String password) {
    return new AesGcm(new SecretKeySpec(utf8(password.repeat(16)).toByteArray(), "AES"));
  }

  @Override
  protected StorageEngine decorate(StorageEngine engine) {
    return new TransformingEngine(engine, cipher("a"));
  }

  private static EmbeddedKv open(Path directory, ValueTransform... transforms) {
    StorageEngineFactory factory = new MmapEngineFactory();
    for (ValueTransform transform : transforms) {
      factory = factory.decorate(engine -> new TransformingEngine(engine, transform));
    }
    return EmbeddedKv.open(
        factory.open(directory, Platform.system(), StorageListener.NONE, Map.of()));
  }

  @Test
  void storeOpensOnlyWithItsTransform(@TempDir Path directory) {
    try (Kv kv = open(directory, cipher("a"))) {
      kv.keyspace("users").put(utf8("k"), SECRET);
    }
    assertFails(
        ErrorCode.INVALID_ARGUMENT, () -> open(directory), "open it with its ValueTransform");
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> Salvage.of(new MmapEngineFactory(), directory).verify(new VerifyListener() {}),
        "transformed");
    try (Kv kv = open(directory, cipher("a"))) {
      assertThat(kv.keyspace("users").get(utf8("k")).orElseThrow().value()).isEqualTo(SECRET);
    }
    try (StorageEngine raw = MmapEngine.open(MmapOptions.at(directory))) {
      assertThat(requireNonNull(raw.get(raw.table("d1"), utf8("k"))).toString())
          .doesNotContain("disk");
    }
  }

  @Test
  void plainStoreRejectsATransformAndStaysReadable(@TempDir Path directory) {
    try (Kv kv = open(directory)) {
      kv.keyspace("users").put(utf8("k"), SECRET);
    }
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> open(directory, cipher("a")), "written without");
    try (Kv kv = open(directory)) {
      assertThat(kv.keyspace("users").count(KeyRange.all())).isOne();
    }
  }

  @Test
  void storeWithTwoTransformsNeedsBoth(@TempDir Path directory) {
    try (Kv kv = open(directory, cipher("a"), cipher("b"))) {
      kv.keyspace("users").put(utf8("k"), SECRET);
    }
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> open(directory, cipher("a")), "transformed");
    try (Kv kv = open(directory, cipher("a"), cipher("b"))) {
      assertThat(kv.keyspace("users").get(utf8("k")).orElseThrow().value()).isEqualTo(SECRET);
    }
  }
}
