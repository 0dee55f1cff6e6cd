package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.quoin.kv.Kv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.internal.TestJvm;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.objectweb.asm.Type;

/** Keeps child processes and real-time clusters out of the tests that CI runs for each change. */
@Tag("extended")
final class TestTiersTest {
  /** The everyday tests that may start them, as a class or as {@code Class.method}. */
  private static final Set<String> ALLOWED =
      Set.of(
          // The README's main job on three real nodes.
          "DevCommandTest.devClusterKeepsServingAfterOneNodeIsKilled",
          // Each kit once per implementation. The crash kit runs one round.
          "ReferenceEngineTest",
          "ReferenceEngineCrashTest",
          "MmapEngineTckTest",
          "MmapCrashTckTest",
          "MmapPowerLossTckTest",
          "MmapFullDiskTest",
          "RocksEngineTckTest",
          "RocksEngineCrashTest",
          "RocksPowerLossTest",
          "LmdbEngineTckTest",
          "LmdbEngineCrashTest",
          "LmdbPowerLossTest",
          "ClusterKvTckTest",
          // The cluster directory of the latest release.
          "ReleasedStoresTest.clusterAndBackupWrittenByTheLatestReleaseLoadWithDataAndExpiryIntact",
          // These are refused before anything starts.
          "AgingCommandTest.soakTestCommandRejectsInvalidOptions",
          "KvMemberBuilderTest.incompleteOrInvalidOptionsFailBeforeTheDirectoryIsCreated",
          "KvMemberBuilderTest.memberRefusesOpenPortsUntilTheyAreDecided",
          "NodeModuleTest.standaloneNodeRejectsTheComponentsOfACluster",
          "NodeModuleTest.startFailsIfTheConfigurationNamesAnotherComponentEvenTheDefault");

  /** The modules whose main code starts things on behalf of tests. */
  private static final List<String> FIXTURES = List.of("kv-tck", "kv-bench", "kv-examples");

  @Test
  void everydayTestsStartNoOtherProcessOrRealTimeCluster() {
    Map<String, String> violations = new TreeMap<>();
    // All tests of kv-dist run the archives, so its POM makes them integration tests.
    SourceTree.modules().stream()
        .filter(module -> !module.equals("kv-dist"))
        .forEach(module -> violations.putAll(violationsIn(module)));

    List<String> forbidden = new ArrayList<>();
    violations.forEach((test, started) -> {
      if (ALLOWED.stream().noneMatch(name -> covers(name, test))) {
        forbidden.add(test + " starts " + started);
      }
    });
    assertThat(forbidden)
        .withFailMessage(
            """
            Everyday tests must not start a child process or a cluster in real time:
              %s
            Use VirtualCluster, or annotate the test with @Tag("integration") and run it with
            "mvn verify -Pintegration". See "Tests" in CONTRIBUTING.md.\
            """,
            String.join("\n  ", forbidden))
        .isEmpty();
    assertThat(ALLOWED)
        .as("exceptions that are still needed")
        .allMatch(name -> violations.keySet().stream().anyMatch(test -> covers(name, test)));
  }

  private static boolean covers(String classOrMethod, String test) {
    return test.equals(classOrMethod) || test.startsWith(classOrMethod + ".");
  }

  private static Map<String, String> violationsIn(String module) {
    TestCode code = codeOf(module);
    Path sources = SourceTree.directory(module).resolve("src/test/java");
    Map<String, String> violations = new TreeMap<>();
    for (Path file : SourceTree.javaFilesUnder(sources)) {
      String type = sources.relativize(file).toString().replace('\\', '/').replace(".java", "");
      if (type.endsWith("Test") || type.endsWith("Tck")) {
        assertThat(code.hierarchy(type))
            .withFailMessage("%s is not compiled. Run \"mvn test-compile\" first.", file)
            .isNotEmpty();
        String name = type.substring(type.lastIndexOf('/') + 1);
        new EverydayTests(code)
            .violationsIn(type)
            .forEach((method, started) -> violations.put(name + "." + method, started));
      }
    }
    return violations;
  }

  private static TestCode codeOf(String module) {
    Path tests = SourceTree.directory(module).resolve("target/test-classes");
    Stream<Path> fixtures =
        FIXTURES.stream().map(name -> SourceTree.directory(name).resolve("target/classes"));
    return new TestCode(Stream.concat(Stream.of(tests), fixtures).toList());
  }

  @Test
  void ruleFindsProcessesAndClustersBehindFixturesAndIgnoresTaggedTests() {
    String process = "a child process";
    String cluster = "a cluster in real time";

    assertThat(
            new EverydayTests(codeOf("kv-architecture"))
                .violationsIn(Type.getInternalName(Samples.class)))
        .containsOnly(
            entry("processInALambda", process),
            entry("processInAFixture", process),
            entry("processInTheSetup", process),
            entry("processInACallback", process),
            entry("processInASource", process),
            entry("clientInjectedIntoTheSetup", cluster),
            entry("clusterFromSettings", cluster),
            entry("injectedCluster", cluster),
            entry("injectedClient", cluster));
  }

  /** Input for the rule. Surefire does not select static nested classes. */
  @Disabled("only read by TestTiersTest")
  static class Samples {
    private static void startNode(String settings) {
      Node.start(NodeConfig.parse(settings, "test", Map.of())).close();
    }

    @Test
    void processInALambda() throws Exception {
      Callable<Process> start = () -> new ProcessBuilder("true").start();
      start.call();
    }

    @Test
    void processInAFixture() throws Exception {
      new TestJvm(List.of(), Samples.class).run(0);
    }

    private static final class Starter implements Callable<Process> {
      @Override
      public Process call() throws IOException {
        return new ProcessBuilder("true").start();
      }
    }

    @Test
    void processInACallback() {
      new FutureTask<>(new Starter()).run();
    }

    static List<Process> processes() throws IOException {
      return List.of(new Starter().call());
    }

    @ParameterizedTest
    @MethodSource("processes")
    void processInASource(Process process) {
      process.destroy();
    }

    @Test
    @Tag("integration")
    @SuppressWarnings("JUnitMethodInvoked") // The call is the fixture.
    void taggedProcess() throws Exception {
      processInAFixture();
    }

    @Test
    void standaloneNode() {
      startNode("quoin.store.data = data");
    }

    @Test
    void clusterFromSettings() {
      startNode("quoin.cluster.founders.n1 = \"localhost:7402\"");
    }

    @Test
    void injectedCluster(@TestKv TestCluster cluster) {
      cluster.kill("n1");
    }

    @Test
    void injectedClient(@TestKv(cluster = true) Kv kv) {
      kv.close();
    }

    @Nested
    class WithSetup {
      @BeforeEach
      void start() throws IOException {
        new ProcessBuilder("true").start();
      }

      @Test
      void processInTheSetup() {}
    }

    @Nested
    class WithInjectedSetup {
      @BeforeEach
      void start(@TestKv(cluster = true) Kv kv) {
        kv.close();
      }

      @Test
      void clientInjectedIntoTheSetup() {}
    }
  }
}
