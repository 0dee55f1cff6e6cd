package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.architecture.Modules.Module;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** Checks the rules that need the source files or the POMs. */
final class SourceTest {

  /** Matches locale-sensitive code. For example, {@code %d} may produce Arabic digits. */
  private static final Pattern LOCALE_SENSITIVE =
      Pattern.compile("%(\\d+\\$)?[-+ 0,(#]*\\d*(\\.\\d+)?[dfegt]\\b|to(Low|Upp)erCase\\(\\)");

  /** The test-scoped dependencies that each module may have, apart from the kits. */
  private static final Map<String, Set<String>> TEST_DEPENDENCIES =
      Map.ofEntries(
          Map.entry("kv-backup", Set.of("kv-storage-mmap")),
          Map.entry("kv-client", Set.of("kv-core")),
          Map.entry("kv-cluster", Set.of("kv-consensus", "kv-log", "kv-storage-mmap")),
          Map.entry("kv-storage-mmap", Set.of("kv-log")),
          Map.entry("kv-server", Set.of("kv-storage-mmap")),
          Map.entry("kv-resp", Set.of("kv-core")),
          Map.entry("kv-transport-netty", Set.of("kv-core")),
          Map.entry("kv-http", Set.of("kv-client", "kv-server", "kv-storage-mmap")),
          Map.entry("kv-member", Set.of("kv-transport-grpc")),
          Map.entry("kv-near-cache", Set.of("kv-transport-grpc", "kv-transport-netty")),
          Map.entry(
              "kv-records", Set.of("kv-storage-lmdb", "kv-storage-rocks", "kv-transport-netty")),
          Map.entry("kv-spring-boot-starter", Set.of("kv-jcache")),
          Map.entry(
              "kv-simulation",
              Set.of(
                  "kv-opener",
                  "kv-storage-lmdb",
                  "kv-storage-rocks",
                  "kv-transport-grpc",
                  "kv-transport-netty")),
          Map.entry(
              "kv-testkit",
              Set.of(
                  "kv-storage-lmdb",
                  "kv-storage-rocks",
                  "kv-transport-grpc",
                  "kv-transport-netty")));

  static List<Module> modules() {
    return Modules.all();
  }

  @Test
  void everyJarHasTheLicense() {
    assertThat(Modules.all())
        .allSatisfy(module ->
            assertThat(SourceTree.directory(module.name()).resolve("target/classes"))
                .isDirectoryRecursivelyContaining("glob:**/META-INF/LICENSE"));
  }

  @Test
  void architectureRulesCoverEveryMavenModule() {
    Set<String> declared = Modules.all().stream().map(Module::name).collect(Collectors.toSet());
    declared.addAll(List.of("kv-bom", "kv-architecture"));
    assertThat(SourceTree.modules()).containsExactlyInAnyOrderElementsOf(declared);
  }

  @ParameterizedTest
  @MethodSource("modules")
  void pomDeclaresExactlyTheAllowedModuleDependencies(Module module) throws Exception {
    assertThat(ourDependencies(SourceTree.pom(module.name()), "dependencies", false))
        .containsExactlyInAnyOrderElementsOf(module.dependencies());
  }

  @ParameterizedTest
  @MethodSource("modules")
  void pomDeclaresExactlyTheAllowedTestDependencies(Module module) throws Exception {
    Set<String> tests = ourDependencies(SourceTree.pom(module.name()), "dependencies", true);
    tests.removeAll(Set.of("kv-tck", "kv-testkit", "kv-simulation"));
    assertThat(TEST_DEPENDENCIES.getOrDefault(module.name(), Set.of())).isEqualTo(tests);
  }

  @Test
  void bomListsEveryPublishedModule() throws Exception {
    Set<String> published = Modules.all().stream().map(Module::name).collect(Collectors.toSet());
    published.removeAll(Set.of("kv-bench", "kv-dist", "kv-examples", "kv-simulation"));
    assertThat(ourDependencies(SourceTree.pom("kv-bom"), "dependencyManagement", false))
        .isEqualTo(published);
  }

  @ParameterizedTest
  @MethodSource("modules")
  void everyPackageHasJavadocAndIsNullMarked(Module module) {
    Path main = SourceTree.main(module.name());
    Set<Path> packages =
        SourceTree.javaFilesUnder(main).stream()
            .map(Path::getParent)
            .filter(directory -> !directory.equals(main))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(packages).isNotEmpty();
    assertThat(packages)
        .allSatisfy(directory -> {
          Path info = directory.resolve("package-info.java");
          assertThat(Files.exists(info)).as("%s exists", info).isTrue();
          assertThat(SourceTree.lines(info)).as("%s", info).contains("@NullMarked");
          assertThat(SourceTree.lines(info).get(0)).as("%s", info).startsWith("/**");
        });
  }

  @Test
  void mainCodeDoesNotFormatWithTheDefaultLocale() {
    assertThat(localeSensitive("int i = 1;\n\"%,d keys\".formatted(i);\nname.toLowerCase();\n"))
        .hasSize(2);
    assertThat(
            localeSensitive("String.format(Locale.ROOT, \"%d\", 1);\n\"%s%08x\".formatted(1, 2);"))
        .isEmpty();
    assertThat(
            SourceTree.modules().stream()
                .map(SourceTree::main)
                .flatMap(main -> SourceTree.javaFilesUnder(main).stream()))
        .isNotEmpty()
        .allSatisfy(file ->
            assertThat(localeSensitive(String.join("\n", SourceTree.lines(file))))
                .as("%s without Locale.ROOT; %%s writes a whole number as well", file)
                .isEmpty());
  }

  /** Returns the statements whose result depends on the default locale. */
  private static List<String> localeSensitive(String source) {
    return Stream.of(source.split(";\n"))
        .filter(statement -> LOCALE_SENSITIVE.matcher(statement).find())
        .filter(statement -> !statement.contains("Locale.ROOT"))
        .toList();
  }

  private static Set<String> ourDependencies(Path pom, String section, boolean tests)
      throws Exception {
    Document document =
        DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    Element found =
        elements(document.getDocumentElement().getChildNodes())
            .filter(element -> element.getTagName().equals(section))
            .findFirst()
            .orElseThrow();
    return elements(found.getElementsByTagName("dependency"))
        .filter(dependency -> text(dependency, "groupId").equals("dev.quoin"))
        .filter(dependency -> text(dependency, "scope").equals("test") == tests)
        .map(dependency -> text(dependency, "artifactId"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<Element> elements(NodeList nodes) {
    return Stream.iterate(0, i -> i < nodes.getLength(), i -> i + 1)
        .map(nodes::item)
        .filter(node -> node.getNodeType() == Node.ELEMENT_NODE)
        .map(Element.class::cast);
  }

  private static String text(Element parent, String child) {
    NodeList found = parent.getElementsByTagName(child);
    return found.getLength() == 0 ? "" : found.item(0).getTextContent().trim();
  }
}
