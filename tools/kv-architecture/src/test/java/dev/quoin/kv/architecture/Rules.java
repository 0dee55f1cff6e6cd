package dev.quoin.kv.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import dev.quoin.kv.architecture.Modules.Module;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import dev.quoin.kv.transport.grpc.GrpcPeerTransportFactory;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The rules over compiled classes. A module without classes satisfies all of them. */
final class Rules {
  private static final String OURS = "dev.quoin.kv..";

  /** Libraries whose types stay inside one module: package pattern to the owner's name. */
  static final Map<String, String> OWNERS =
      Map.ofEntries(
          Map.entry("tools.jackson.databind..", "kv-json"),
          Map.entry("com.github.benmanes.caffeine..", "kv-near-cache"),
          Map.entry("dev.quoin.shaded.caffeine..", "kv-near-cache"),
          Map.entry("io.opentelemetry..", "kv-opentelemetry"),
          Map.entry("software.amazon.awssdk..", "kv-backup-s3"),
          Map.entry("io.netty..", "kv-listener"),
          Map.entry("io.grpc..", "kv-transport-grpc"),
          Map.entry("org.rocksdb..", "kv-storage-rocks"),
          Map.entry("org.lmdbjava..", "kv-storage-lmdb"),
          Map.entry("io.microraft..", "kv-consensus"),
          Map.entry("io.github.resilience4j..", "kv-client"),
          Map.entry("com.typesafe.config..", "kv-server"),
          Map.entry("org.springframework..", "kv-spring-boot-starter"),
          Map.entry("net.javacrumbs.shedlock..", "kv-spring-boot-starter"),
          Map.entry("org.hibernate..", "kv-jcache"),
          Map.entry("javax.cache..", "kv-jcache"));

  /** Packages outside the owning module that may also use a library. */
  private static final Map<String, List<String>> SHARERS =
      Map.of(
          "io.github.resilience4j..",
          List.of("dev.quoin.kv.boot"),
          "io.netty..",
          List.of("dev.quoin.kv.resp..", "dev.quoin.kv.transport.netty..", "dev.quoin.kv.http.."));

  /** What the server may use besides the package {@code cluster}. */
  private static final Set<String> CLUSTER_FACADE =
      Set.of(
          "ClusterNode",
          "ClusterRequests",
          "ClusterImport",
          "NodeStorage",
          "RouteChanges",
          "CatalogState",
          "Lineage",
          "Split",
          "Move",
          "Fullness");

  static final DescribedPredicate<JavaClass> CLUSTER_MACHINERY =
      resideInAnyPackage("dev.quoin.kv.cluster..", "dev.quoin.kv.consensus.raft..")
          .and(
              describe(
                  "are not the cluster's interfaces, entry points or reports",
                  type ->
                      !type.getPackageName().equals("dev.quoin.kv.cluster")
                          && !CLUSTER_FACADE.contains(outermost(type))));

  private static final String GUICE = "com.google.inject..";
  private static final String MICROMETER = "io.micrometer..";

  /** Modules whose time, threads, randomness and files come from {@code spi.runtime}. */
  static final String[] SIMULATED = {
    "dev.quoin.kv.internal.call",
    "dev.quoin.kv.internal.kv",
    "dev.quoin.kv.internal.store",
    "dev.quoin.kv.internal.lease",
    "dev.quoin.kv.internal.transaction",
    "dev.quoin.kv.internal.watch",
    "dev.quoin.kv.core..",
    "dev.quoin.kv.backup",
    "dev.quoin.kv.consensus..",
    "dev.quoin.kv.cluster..",
    "dev.quoin.kv.storage..",
    "dev.quoin.kv.backup.s3..",
    "dev.quoin.kv.records",
    "dev.quoin.kv.recipes",
    "dev.quoin.kv.client.."
  };

  /** These modules are exempt, because RocksDB and LMDB open their files themselves. */
  private static final String[] OWN_FILES = {
    "dev.quoin.kv.storage.rocks..", "dev.quoin.kv.storage.lmdb.."
  };

  private Rules() {}

  static ArchRule allowedDependenciesOf(Module module) {
    return classes()
        .that()
        .resideInAnyPackage(module.packages().toArray(String[]::new))
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(Modules.visiblePackages(module))
                .or(describe("are not ours", type -> !resideInAPackage(OURS).test(type))))
        .as(module.name() + " depends on " + Modules.reachable(module) + " only")
        .allowEmptyShould(true);
  }

  /** The API, the SPI and kv-internal may use only the JDK and JSpecify. */
  static ArchRule apiAndSpiDependOnlyOnTheJdk() {
    return classes()
        .that()
        .resideInAnyPackage(
            "dev.quoin.kv",
            "dev.quoin.kv.api.internal",
            "dev.quoin.kv.tuple",
            "dev.quoin.kv.spi..",
            "dev.quoin.kv.internal..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "dev.quoin.kv",
            "dev.quoin.kv.api.internal",
            "dev.quoin.kv.tuple",
            "dev.quoin.kv.spi..",
            "dev.quoin.kv.internal..",
            "java..",
            "com.sun.management",
            "javax.net.ssl..",
            "javax.security.auth.x500",
            "org.jspecify..")
        .allowEmptyShould(true);
  }

  /** kv-bench is exempt, because it measures the bare libraries. */
  static ArchRule libraryUsedOnlyBy(String library, Module owner) {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv..")
        .and()
        .resideOutsideOfPackages(owner.packages().toArray(String[]::new))
        .and()
        .resideOutsideOfPackages(SHARERS.getOrDefault(library, List.of()).toArray(String[]::new))
        .and()
        .resideOutsideOfPackage("dev.quoin.kv.bench..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .as(library + " is seen by " + owner.name() + " only")
        .allowEmptyShould(true);
  }

  /**
   * Only its adapter uses MicroRaft, and only the simulation, which drives its loop, the adapter.
   */
  static ArchRule consensusIsUsedThroughItsSpi() {
    String adapter = "dev.quoin.kv.consensus.raft..";
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv..")
        .and()
        .resideOutsideOfPackages(
            adapter, "dev.quoin.kv.testkit.simulation.internal", "dev.quoin.kv.bench..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(adapter, "io.microraft..")
        .allowEmptyShould(true);
  }

  /** The server starts a cluster node and reads its state, but uses none of its machinery. */
  static ArchRule serverUsesOnlyTheFacadeOfTheCluster() {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv.server..")
        .should()
        .dependOnClassesThat(CLUSTER_MACHINERY)
        .allowEmptyShould(true);
  }

  /** Guice: the server's assembly, the samples, and one {@code *Module} class per module. */
  static ArchRule guiceIsUsedOnlyByGuiceModulesAndTheServer() {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv..")
        .and()
        .resideOutsideOfPackages(
            "dev.quoin.kv.server..", "dev.quoin.kv.bench..", "dev.quoin.kv.examples..")
        .and(describe("are not a Guice module", type -> !outermost(type).endsWith("Module")))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(GUICE)
        .allowEmptyShould(true);
  }

  /** Micrometer: the server, the samples, and one {@code *Metrics} class per module. */
  static ArchRule micrometerIsUsedOnlyByBindersAndTheServer() {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv..")
        .and()
        .resideOutsideOfPackages(
            "dev.quoin.kv.server..", "dev.quoin.kv.bench..", "dev.quoin.kv.examples..")
        .and(describe("are not a binder", type -> !outermost(type).endsWith("Metrics")))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(MICROMETER)
        .allowEmptyShould(true);
  }

  /**
   * Forbids package cycles, with two exceptions that keep public types in their packages. Routing
   * may use {@link Endpoint}, a plain value. And the entry points of the client, the gRPC transport
   * and the simulation may assemble their subpackages, which use the public options next to those
   * entry points.
   */
  static ArchRule packagesHaveNoDependencyCycles() {
    return SlicesRuleDefinition.slices()
        .matching("dev.quoin.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            resideInAPackage("dev.quoin.kv.spi.routing"), equivalentTo(Endpoint.class))
        .ignoreDependency(
            belongToAnyOf(
                KvClient.class,
                KvClientBuilder.class,
                ClusterAdmin.class,
                GrpcTransport.class,
                GrpcPeerTransportFactory.class,
                VirtualCluster.class),
            resideInAnyPackage(
                "dev.quoin.kv.client.*",
                "dev.quoin.kv.transport.grpc.*",
                "dev.quoin.kv.testkit.simulation.*"))
        .allowEmptyShould(true);
  }

  /** kv-http depends on kv-transport-netty only to pass it on to applications. */
  static ArchRule httpDoesNotUseTheNativeTransport() {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv.http..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.quoin.kv.transport.netty..", "dev.quoin.kv.resp..")
        .allowEmptyShould(true);
  }

  static ArchRule noClassIsNamedImplManagerHelperOrUtil() {
    return noClasses()
        .that()
        .resideInAPackage("dev.quoin.kv..")
        .and(
            describe(
                "do not implement a standard CacheManager",
                type ->
                    type.getRawInterfaces().stream()
                        .noneMatch(face -> face.getSimpleName().equals("CacheManager"))))
        .should()
        .haveNameMatching(".*(Impl|Manager|Helper|Utils?)")
        .allowEmptyShould(true);
  }

  static ArchRule timeThreadsAndRandomnessComeFromThePlatform() {
    return noClasses()
        .that()
        .resideInAnyPackage(SIMULATED)
        .should()
        .accessTargetWhere(
            target(
                "read a clock, wait in real time, start a thread or draw at random",
                Rules::ambient))
        .allowEmptyShould(true);
  }

  static ArchRule fileAccessGoesThroughThePlatform() {
    return noClasses()
        .that()
        .resideInAnyPackage(SIMULATED)
        .and()
        .resideOutsideOfPackages(OWN_FILES)
        .should()
        .accessTargetWhere(target("open a file", Rules::opensFiles))
        .allowEmptyShould(true);
  }

  /**
   * The application's tasks may occupy the common pool for good, and it has one thread on two CPUs.
   * kv-bench is exempt, because no application shares its process. {@code BlockedCommonPoolTest}
   * finds the uses that are not listed here.
   */
  static ArchRule commonPoolIsNotUsed() {
    return noClasses()
        .that()
        .resideInAPackage(OURS)
        .and()
        .resideOutsideOfPackage("dev.quoin.kv.bench..")
        .should()
        .accessTargetWhere(target("use the common pool", Rules::usesCommonPool))
        .allowEmptyShould(true);
  }

  private static boolean usesCommonPool(AccessTarget target) {
    if (!(target instanceof AccessTarget.CodeUnitAccessTarget call)) {
      return false;
    }
    JavaClass owner = target.getOwner();
    String name = target.getName();
    List<JavaClass> parameters = call.getRawParameterTypes();
    boolean lacksExecutor = parameters.stream().noneMatch(equivalentTo(Executor.class));
    if (owner.isAssignableTo(CompletableFuture.class)
        || owner.isEquivalentTo(CompletionStage.class)) {
      // The common pool also runs the timers of futures, even if an executor is given.
      return (name.endsWith("Async") && lacksExecutor)
          || Set.of("orTimeout", "completeOnTimeout", "delayedExecutor", "defaultExecutor")
              .contains(name);
    } else if (name.equals("parallelStream")
        || (name.startsWith("parallel") && owner.getPackageName().startsWith("java."))) {
      return true;
    }
    return switch (owner.getName()) {
      case "java.lang.Process", "java.lang.ProcessHandle" -> name.equals("onExit");
      case "java.net.http.HttpClient" -> name.equals("sendAsync");
      case "java.net.http.HttpResponse$BodyHandlers",
          "java.net.http.HttpResponse$BodySubscribers" ->
          name.equals("fromSubscriber");
      case "java.util.concurrent.ForkJoinPool" -> name.equals("commonPool");
      case "java.util.concurrent.SubmissionPublisher" -> name.equals("<init>") && lacksExecutor;
      // Bulk operations take a threshold for parallelism first.
      case "java.util.concurrent.ConcurrentHashMap" ->
          !parameters.isEmpty() && parameters.getFirst().isEquivalentTo(long.class);
      case "java.util.concurrent.RecursiveAction", "java.util.concurrent.RecursiveTask" -> true;
      default -> false;
    };
  }

  private static boolean ambient(AccessTarget target) {
    String owner = target.getOwner().getName();
    String name = target.getName();
    boolean constructor = name.equals("<init>");
    boolean noArguments =
        target instanceof AccessTarget.CodeUnitCallTarget call
            && call.getRawParameterTypes().isEmpty();
    return switch (owner) {
      case "java.lang.System" -> Set.of("currentTimeMillis", "nanoTime").contains(name);
      case "java.lang.Thread" ->
          constructor
              || Set.of("sleep", "ofVirtual", "ofPlatform", "startVirtualThread").contains(name);
      case "java.lang.Math", "java.lang.StrictMath" -> name.equals("random");
      case "java.util.Random", "java.util.SplittableRandom" -> constructor && noArguments;
      case "java.security.SecureRandom", "java.util.Timer" -> constructor;
      case "java.util.concurrent.Future", "java.util.concurrent.CompletableFuture" ->
          name.equals("get") && !noArguments && target instanceof AccessTarget.CodeUnitCallTarget;
      case "java.util.UUID" -> name.equals("randomUUID");
      case "java.util.concurrent.Executors",
          "java.util.concurrent.ThreadLocalRandom",
          "java.util.concurrent.ForkJoinPool" ->
          true;
      case "java.util.concurrent.ThreadPoolExecutor",
          "java.util.concurrent.ScheduledThreadPoolExecutor" ->
          constructor;
      default ->
          owner.startsWith("java.time.")
              && ((noArguments && name.equals("now")) || name.startsWith("system"));
    };
  }

  private static boolean opensFiles(AccessTarget target) {
    JavaClass owner = target.getOwner();
    return owner.isEquivalentTo(Files.class)
        || (owner.getPackageName().equals("java.io")
            && (owner.getSimpleName().startsWith("File")
                || owner.getSimpleName().equals("RandomAccessFile")))
        || (owner.isAssignableTo(FileChannel.class) && target.getName().equals("open"));
  }

  private static String outermost(JavaClass type) {
    JavaClass outer = type;
    while (outer.getEnclosingClass().isPresent()) {
      outer = outer.getEnclosingClass().get();
    }
    return outer.getSimpleName();
  }

  private interface TargetTest {
    boolean test(AccessTarget target);
  }

  private static DescribedPredicate<JavaAccess<?>> target(String what, TargetTest test) {
    return describe(what, access -> test.test(access.getTarget()));
  }
}
