package dev.quoin.kv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Lists what the starter adds to an application's class path, besides Quoin and Netty. Before you
 * extend the list, check that neither Spring Boot nor Hibernate changes its behavior when it finds
 * the library.
 */
class StarterDependenciesTest {
  /** Every Spring Boot application has these already. */
  private static final String OWN = "org.springframework.*|org.slf4j:slf4j-api|org.jspecify:.*";

  @Test
  void starterAddsOnlyLibrariesThatNoFrameworkReactsTo() throws IOException {
    Set<String> added = new TreeSet<>();
    addDependencies("dev.quoin:kv-spring-boot-starter", dependencies(), added);
    added.removeIf(name -> name.startsWith("dev.quoin:") || name.startsWith("io.netty:"));
    assertEquals(
        Set.of(
            "tools.jackson.core:jackson-core",
            "io.github.resilience4j:resilience4j-circuitbreaker",
            "io.github.resilience4j:resilience4j-core"),
        added);
  }

  private static void addDependencies(String name, Map<String, List<String>> all, Set<String> to) {
    for (String dependency : all.getOrDefault(name, List.of())) {
      if (!dependency.matches(OWN) && to.add(dependency)) {
        addDependencies(dependency, all, to);
      }
    }
  }

  /** Reads Maven's tree, which lists the dependencies of an artifact at only one of its places. */
  private static Map<String, List<String>> dependencies() throws IOException {
    Map<String, List<String>> dependencies = new HashMap<>();
    Map<Integer, String> byDepth = new HashMap<>();
    for (String line : Files.readAllLines(Path.of("target/dependencies.txt"))) {
      int depth = (line.length() - line.stripLeading().length()) / 3;
      String name = line.replaceAll("^[ (]*([^:]*:[^:]*):.*", "$1");
      byDepth.put(depth, name);
      dependencies.computeIfAbsent(byDepth.get(depth - 1), parent -> new ArrayList<>()).add(name);
    }
    return dependencies;
  }
}
