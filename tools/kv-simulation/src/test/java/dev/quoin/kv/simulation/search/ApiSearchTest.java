package dev.quoin.kv.simulation.search;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.simulation.ClusterStack;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import dev.quoin.kv.tck.search.ApiSearch;
import dev.quoin.kv.tck.search.Capability;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same random programs on every kind of store, and compares each with the model. */
@Tag("simulation")
class ApiSearchTest {
  private static final Set<Capability> ALL = EnumSet.complementOf(EnumSet.of(Capability.LONG_KEYS));
  private static final Set<Capability> WITH_LONG_KEYS = EnumSet.allOf(Capability.class);

  private static long seed;

  @TempDir Path directory;

  /** A kind of store, and the number of programs that it runs in a second or two. */
  enum Subject {
    MMAP(4),
    ROCKS(4),
    LMDB(4),
    NETTY(2),
    GRPC(2),
    CLUSTER(2);

    private final int programs;

    Subject(int programs) {
      this.programs = programs;
    }
  }

  @BeforeAll
  static void chooseSeed() {
    seed = Seeds.next("random programs");
  }

  private Stack open(Subject subject, long programSeed) {
    return switch (subject) {
      case MMAP -> new EmbeddedStack(new MmapEngineFactory(), directory);
      case ROCKS -> new EmbeddedStack(new RocksEngineFactory(), directory);
      case LMDB -> new EmbeddedStack(new LmdbEngineFactory(), directory);
      case NETTY -> new NodeStack(NettyTransport.NAME, directory);
      case GRPC -> new NodeStack(GrpcTransport.NAME, directory);
      case CLUSTER -> new ClusterStack(programSeed);
    };
  }

  @ParameterizedTest
  @EnumSource
  void fewProgramsMatchTheModel(Subject subject) {
    new ApiSearch(ALL, each -> open(subject, each)).run(seed, subject.programs);
  }

  @SeedSearch(seeds = 60)
  void manyProgramsMatchTheModel(long programSeed) {
    for (Subject subject : Subject.values()) {
      assertThatCode(() -> new ApiSearch(ALL, each -> open(subject, each)).run(programSeed, 1))
          .as("%s", subject)
          .doesNotThrowAnyException();
    }
  }

  @SeedSearch(seeds = 20)
  void programsWithLongKeysMatchTheModel(long programSeed) {
    for (Subject subject : EnumSet.complementOf(EnumSet.of(Subject.LMDB))) {
      assertThatCode(
              () -> new ApiSearch(WITH_LONG_KEYS, each -> open(subject, each)).run(programSeed, 1))
          .as("%s", subject)
          .doesNotThrowAnyException();
    }
  }

  @Test
  void failureGivesItsSeedAndAShortenedProgram() {
    StorageEngineFactory forgetful =
        new StorageEngineFactory() {
          @Override
          public String name() {
            return "forgetful";
          }

          @Override
          public StorageEngine open(
              Path data,
              Platform platform,
              StorageListener listener,
              Map<String, String> settings) {
            return ReferenceEngine.open(data, platform.withFiles(new CrashableFiles()), listener);
          }
        };
    ApiSearch search =
        new ApiSearch(EnumSet.of(Capability.UPDATES), _ -> new EmbeddedStack(forgetful, directory));

    // Two steps show that reopening loses data.
    assertThatThrownBy(() -> search.run(1, 10))
        .isInstanceOf(AssertionError.class)
        .hasMessageMatching(
            "(?s).*-Dquoin.tck.seed=\\d+\n[^\n]* steps:\n  [^\n]*\n  [^\n]*\nIts last step: .*");
  }
}
