package dev.quoin.kv.architecture;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The project's modules, with the packages that each owns and its allowed dependencies. */
final class Modules {
  /**
   * One module.
   *
   * @param name the directory and artifact
   * @param packages ArchUnit patterns of the packages it owns
   * @param dependencies the modules it depends on directly
   */
  record Module(String name, List<String> packages, List<String> dependencies) {}

  private static final Map<String, Module> ALL = new LinkedHashMap<>();

  static {
    ALL.put(
        "kv-api",
        new Module(
            "kv-api",
            List.of("dev.quoin.kv", "dev.quoin.kv.api.internal", "dev.quoin.kv.tuple"),
            List.of()));
    module("kv-spi", "dev.quoin.kv.spi..", "kv-api");
    module("kv-internal", "dev.quoin.kv.internal..", "kv-spi");
    module("kv-json", "dev.quoin.kv.json..", "kv-api");
    module("kv-opentelemetry", "dev.quoin.kv.opentelemetry..", "kv-spi");
    module("kv-near-cache", "dev.quoin.kv.nearcache", "kv-internal");
    module("kv-records", "dev.quoin.kv.records", "kv-internal");
    module("kv-recipes", "dev.quoin.kv.recipes", "kv-internal");
    module("kv-backup-s3", "dev.quoin.kv.backup.s3..", "kv-internal");
    module("kv-tck", "dev.quoin.kv.tck..", "kv-internal");
    module("kv-core", "dev.quoin.kv.core..", "kv-internal");
    module("kv-backup", "dev.quoin.kv.backup", "kv-core");
    module("kv-consensus", "dev.quoin.kv.consensus.raft..", "kv-internal");
    ALL.put(
        "kv-cluster",
        new Module(
            "kv-cluster",
            List.of("dev.quoin.kv.cluster..", "dev.quoin.kv.consensus.cluster"),
            List.of("kv-core")));
    module("kv-log", "dev.quoin.kv.storage.mmap.log..", "kv-spi");
    module("kv-storage-rocks", "dev.quoin.kv.storage.rocks..", "kv-internal");
    module("kv-storage-lmdb", "dev.quoin.kv.storage.lmdb..", "kv-internal");
    module("kv-storage-mmap", "dev.quoin.kv.storage.mmap..", "kv-internal");
    module("kv-listener", "dev.quoin.kv.listener..", "kv-internal");
    module("kv-resp", "dev.quoin.kv.resp..", "kv-listener");
    module(
        "kv-transport-netty",
        "dev.quoin.kv.transport.netty..",
        "kv-internal",
        "kv-listener",
        "kv-resp");
    module("kv-transport-grpc", "dev.quoin.kv.transport.grpc..", "kv-internal");
    module("kv-http", "dev.quoin.kv.http..", "kv-listener", "kv-transport-netty");
    module("kv-client", "dev.quoin.kv.client..", "kv-internal");
    module(
        "kv-server",
        "dev.quoin.kv.server..",
        "kv-consensus",
        "kv-cluster",
        "kv-core",
        "kv-log",
        "kv-backup");
    module(
        "kv-member",
        "dev.quoin.kv.member",
        "kv-server",
        "kv-client",
        "kv-storage-mmap",
        "kv-transport-netty");
    module(
        "kv-opener",
        "dev.quoin.kv.opener..",
        "kv-core",
        "kv-client",
        "kv-storage-mmap",
        "kv-transport-netty");
    module(
        "kv-jcache",
        "dev.quoin.kv.jcache..",
        "kv-near-cache",
        "kv-opener",
        "kv-core",
        "kv-client",
        "kv-storage-mmap",
        "kv-transport-netty");
    module(
        "kv-spring-boot-starter",
        "dev.quoin.kv.boot..",
        "kv-near-cache",
        "kv-records",
        "kv-member",
        "kv-json",
        "kv-opener",
        "kv-core",
        "kv-client",
        "kv-storage-mmap",
        "kv-transport-netty");
    module(
        "kv-testkit",
        "dev.quoin.kv.testkit..",
        "kv-server",
        "kv-tck",
        "kv-client",
        "kv-log",
        "kv-storage-mmap");
    module(
        "kv-cli",
        "dev.quoin.kv.cli..",
        "kv-log",
        "kv-opener",
        "kv-records",
        "kv-core",
        "kv-server",
        "kv-client",
        "kv-storage-rocks",
        "kv-storage-lmdb",
        "kv-storage-mmap",
        "kv-transport-netty",
        "kv-transport-grpc",
        "kv-http",
        "kv-backup-s3",
        "kv-opentelemetry");
    module("kv-simulation", "dev.quoin.kv.simulation..", "kv-testkit");
    module("kv-bench", "dev.quoin.kv.bench..", "kv-cli", "kv-records", "kv-simulation");
    module("kv-dist", "dev.quoin.kv.dist..", "kv-cli");
    module(
        "kv-examples",
        "dev.quoin.kv.examples..",
        "kv-core",
        "kv-client",
        "kv-server",
        "kv-storage-mmap",
        "kv-storage-rocks",
        "kv-storage-lmdb",
        "kv-transport-netty",
        "kv-transport-grpc",
        "kv-member",
        "kv-testkit",
        "kv-records",
        "kv-recipes",
        "kv-json");
  }

  private Modules() {}

  private static void module(String name, String packages, String... dependencies) {
    ALL.put(name, new Module(name, List.of(packages), List.of(dependencies)));
  }

  static List<Module> all() {
    return List.copyOf(ALL.values());
  }

  static Module named(String name) {
    Module module = ALL.get(name);
    if (module == null) {
      throw new IllegalArgumentException("no module: " + name);
    }
    return module;
  }

  /** Returns the names of the direct and transitive dependencies of {@code module}. */
  static Set<String> reachable(Module module) {
    Set<String> reached = new TreeSet<>();
    for (String dependency : module.dependencies()) {
      if (reached.add(dependency)) {
        reached.addAll(reachable(named(dependency)));
      }
    }
    return reached;
  }

  /** Returns the packages of {@code module} and of its transitive dependencies. */
  static String[] visiblePackages(Module module) {
    List<String> packages = new ArrayList<>(module.packages());
    reachable(module).forEach(name -> packages.addAll(named(name).packages()));
    return packages.toArray(String[]::new);
  }

  /**
   * Returns whether a package matches an ArchUnit pattern, in which {@code ..} adds subpackages.
   */
  static boolean matches(String name, String pattern) {
    if (!pattern.endsWith("..")) {
      return name.equals(pattern);
    }
    String root = pattern.substring(0, pattern.length() - 2);
    return name.equals(root) || name.startsWith(root + ".");
  }
}
