package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import dev.quoin.kv.core.fixture.CommonPoolCalls;
import dev.quoin.kv.core.fixture.SystemAccessHelper;
import dev.quoin.kv.spi.fixture.LeakyContract;
import dev.quoin.kv.storage.lmdb.fixture.LmdbInternal;
import dev.quoin.kv.storage.mmap.fixture.MmapInternal;
import dev.quoin.kv.storage.mmap.log.fixture.EngineDependentLog;
import dev.quoin.kv.storage.rocks.fixture.EngineWithForbiddenDependencies;
import org.junit.jupiter.api.Test;

/** Checks that each rule fails on a fixture that breaks it. */
final class RulesTest {
  @Test
  void architectureRuleFailsWhenOneStorageEngineDependsOnAnother() {
    assertCaught(
        Rules.allowedDependenciesOf(Modules.named("kv-storage-rocks")),
        EngineWithForbiddenDependencies.class,
        LmdbInternal.class);
  }

  @Test
  void architectureRuleFailsWhenTheSpiModuleDependsOnAStorageEngine() {
    assertCaught(
        Rules.allowedDependenciesOf(Modules.named("kv-spi")),
        LeakyContract.class,
        EngineWithForbiddenDependencies.class);
  }

  @Test
  void architectureRuleFailsWhenTheSpiExposesAThirdPartyType() {
    assertCaught(Rules.apiAndSpiDependOnlyOnTheJdk(), LeakyContract.class);
  }

  @Test
  void architectureRuleFailsWhenALibraryIsUsedOutsideItsOwningModule() {
    assertCaught(
        Rules.libraryUsedOnlyBy("org.lmdbjava..", Modules.named("kv-storage-lmdb")),
        EngineWithForbiddenDependencies.class);
  }

  @Test
  void architectureRuleFailsWhenGuiceIsUsedOutsideAGuiceModule() {
    assertCaught(
        Rules.guiceIsUsedOnlyByGuiceModulesAndTheServer(), EngineWithForbiddenDependencies.class);
  }

  @Test
  void architectureRuleFailsWhenAStorageEngineUsesMicrometerDirectly() {
    assertCaught(
        Rules.micrometerIsUsedOnlyByBindersAndTheServer(), EngineWithForbiddenDependencies.class);
  }

  @Test
  void architectureRuleFailsWhenTheLogModuleDependsOnTheMmapEngine() {
    assertCaught(
        Rules.allowedDependenciesOf(Modules.named("kv-log")),
        EngineDependentLog.class,
        MmapInternal.class);
  }

  @Test
  void namingRuleFailsForAClassNamedHelper() {
    assertCaught(Rules.noClassIsNamedImplManagerHelperOrUtil(), SystemAccessHelper.class);
  }

  @Test
  void architectureRuleReportsEachDirectUseOfJdkClocksThreadsAndRandomness() {
    assertThatThrownBy(() ->
            check(Rules.timeThreadsAndRandomnessComeFromThePlatform(), SystemAccessHelper.class))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("currentTimeMillis")
        .hasMessageContaining("nanoTime")
        .hasMessageContaining("Thread.<init>")
        .hasMessageContaining("Executors")
        .hasMessageContaining("Random.<init>()")
        .hasMessageContaining("Instant.now");
  }

  @Test
  void architectureRuleAllowsARandomConstructedWithASeed() {
    assertThat(
            messageOf(
                Rules.timeThreadsAndRandomnessComeFromThePlatform(), SystemAccessHelper.class))
        .doesNotContain("Random.<init>(long)");
  }

  @Test
  void architectureRuleReportsEachDirectUseOfJdkFileApis() {
    assertThat(messageOf(Rules.fileAccessGoesThroughThePlatform(), SystemAccessHelper.class))
        .contains("Files.exists")
        .contains("FileChannel.open")
        .contains("java.io.FileInputStream.<init>")
        .contains("java.io.RandomAccessFile.<init>");
  }

  @Test
  void architectureRuleReportsEachUseOfTheCommonPoolButNoCallWithAnExecutor() {
    assertThat(messageOf(Rules.commonPoolIsNotUsed(), CommonPoolCalls.class))
        .contains(
            "runAsync(java.lang.Runnable)",
            "thenRunAsync(java.lang.Runnable)",
            ".orTimeout(",
            ".delayedExecutor(",
            ".sendAsync(",
            ".fromSubscriber(",
            ".onExit(",
            ".parallelStream(",
            ".parallel(",
            ".parallelSort(",
            ".forEachKey(",
            ".commonPool(",
            "SubmissionPublisher.<init>()")
        .doesNotContain("supplyAsync");
  }

  private static void assertCaught(ArchRule rule, Class<?>... classes) {
    assertThatThrownBy(() -> check(rule, classes))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(classes[0].getName());
  }

  private static String messageOf(ArchRule rule, Class<?>... classes) {
    try {
      check(rule, classes);
    } catch (AssertionError e) {
      return String.valueOf(e.getMessage());
    }
    throw new AssertionError("not caught: " + rule.getDescription());
  }

  private static void check(ArchRule rule, Class<?>... classes) {
    rule.check(new ClassFileImporter().importClasses(classes));
  }
}
