package dev.quoin.kv.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.quoin.kv.architecture.Modules.Module;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the {@link Rules} on the main classes of all modules. */
@Tag("extended")
final class ArchitectureTest {
  private final JavaClasses classes = MainClasses.ALL;

  static List<Module> modules() {
    return Modules.all();
  }

  static List<Map.Entry<String, String>> owners() {
    return List.copyOf(Rules.OWNERS.entrySet());
  }

  @Test
  void everyProductionClassIsInAPackageThatAModuleDeclares() {
    List<String> packages = Modules.all().stream().flatMap(m -> m.packages().stream()).toList();
    assertThat(classes).isNotEmpty();
    assertThat(classes.stream().map(JavaClass::getPackageName).distinct())
        .allMatch(name -> packages.stream().anyMatch(pattern -> Modules.matches(name, pattern)));
  }

  @ParameterizedTest
  @MethodSource("modules")
  void moduleUsesOnlyItsDeclaredDependencies(Module module) {
    Rules.allowedDependenciesOf(module).check(classes);
  }

  @Test
  void apiAndSpiDependOnlyOnTheJdk() {
    Rules.apiAndSpiDependOnlyOnTheJdk().check(classes);
  }

  @ParameterizedTest
  @MethodSource("owners")
  void thirdPartyLibraryIsUsedOnlyByItsOwningModule(Map.Entry<String, String> owner) {
    Rules.libraryUsedOnlyBy(owner.getKey(), Modules.named(owner.getValue())).check(classes);
  }

  @Test
  void consensusIsUsedThroughItsSpi() {
    Rules.consensusIsUsedThroughItsSpi().check(classes);
  }

  @Test
  void serverUsesOnlyTheFacadeOfTheCluster() {
    Rules.serverUsesOnlyTheFacadeOfTheCluster().check(classes);
  }

  /** A rule that names a package which has moved would select nothing, and pass. */
  @Test
  void theRulesSelectTheClassesOfTheirModules() {
    for (Class<?> type :
        List.of(Replica.class, ClusterListener.class, KeyspaceRecords.class, Backups.class)) {
      assertThat(classes.get(type)).matches(resideInAnyPackage(Rules.SIMULATED));
    }
    assertThat(classes.get(Replica.class)).matches(Rules.CLUSTER_MACHINERY);
    assertThat(classes.get(Cluster.class)).doesNotMatch(Rules.CLUSTER_MACHINERY);
  }

  @Test
  void guiceIsUsedOnlyByGuiceModulesAndTheServer() {
    Rules.guiceIsUsedOnlyByGuiceModulesAndTheServer().check(classes);
  }

  @Test
  void onlyMetricsAdaptersAndTheServerDependOnMicrometer() {
    Rules.micrometerIsUsedOnlyByBindersAndTheServer().check(classes);
  }

  @Test
  void packagesHaveNoDependencyCycles() {
    Rules.packagesHaveNoDependencyCycles().check(classes);
  }

  @Test
  void httpPackageDoesNotDependOnTheNativeProtocolTransport() {
    Rules.httpDoesNotUseTheNativeTransport().check(classes);
  }

  @Test
  void noClassIsNamedImplManagerHelperOrUtil() {
    Rules.noClassIsNamedImplManagerHelperOrUtil().check(classes);
  }

  @Test
  void productionCodeUsesOnlyInjectableClocksThreadsAndRandomness() {
    Rules.timeThreadsAndRandomnessComeFromThePlatform().check(classes);
  }

  @Test
  void productionCodeAccessesFilesOnlyThroughTheFileSystemAbstraction() {
    Rules.fileAccessGoesThroughThePlatform().check(classes);
  }

  @Test
  void productionCodeDoesNotUseTheCommonPool() {
    Rules.commonPoolIsNotUsed().check(classes);
  }
}
