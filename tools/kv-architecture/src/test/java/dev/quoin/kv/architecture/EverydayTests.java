package dev.quoin.kv.architecture;

import dev.quoin.kv.architecture.TestCode.Uses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InnerClassNode;
import org.objectweb.asm.tree.MethodNode;

/** Finds the everyday tests that start a child process or a cluster in real time. */
final class EverydayTests {
  private static final Set<String> OTHER_TIERS = Set.of("integration", "campaign");

  private static final Pattern TEST =
      Pattern.compile(".*/(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate);");
  private static final Pattern SETUP = Pattern.compile(".*/(Before|After)\\w+;");

  private static final Pattern STARTS_PROCESS =
      Pattern.compile("java/lang/(ProcessBuilder\\.start(Pipeline)?|Runtime\\.exec)");

  /** This command of {@code kv} runs the JDK's keytool. */
  private static final Pattern CERTS_COMMAND = Pattern.compile("^certs$");

  private static final Pattern STARTS_CLUSTER =
      Pattern.compile(
          ".*/(testkit/TestCluster\\..*|ClusterNode\\.start|KvMemberBuilder\\.start"
              + "|KvMemberModule\\.<init>|consensus/group/TestNode\\.<init>)");

  /** These start a cluster's node if the test also describes a cluster. */
  private static final Pattern STARTS_NODE =
      Pattern.compile(
          ".*/(Node\\.start|NodeBuilder\\.start|NodeModule\\.<init>"
              + "|\\w*(ContextRunner|SpringApplication\\w*)\\.run)");

  private static final Pattern CLUSTER_SETTING =
      Pattern.compile("founders|cluster[-\\w]*/node-|quoin\\.member\\.members");
  private static final Pattern WRITES_CLUSTER_SETTINGS =
      Pattern.compile(".*/DevNode\\.writeConfigs");

  private final TestCode code;

  EverydayTests(TestCode code) {
    this.code = code;
  }

  /**
   * Checks the tests that a class declares, inherits or nests.
   *
   * @param type the internal name of the class
   * @return what each offending test starts, by the name of its method
   */
  Map<String, String> violationsIn(String type) {
    Map<String, String> violations = new TreeMap<>();
    List<ClassNode> hierarchy = code.hierarchy(type);
    if ((hierarchy.get(0).access & Opcodes.ACC_ABSTRACT) == 0) {
      check(hierarchy, List.of(), false, violations);
    }
    return violations;
  }

  @SuppressWarnings("ReferenceEquality") // Each method has one node.
  private void check(
      List<ClassNode> hierarchy,
      List<MethodNode> outerSetup,
      boolean outerHasCluster,
      Map<String, String> violations) {
    if (hierarchy.stream().anyMatch(type -> isInAnotherTier(type.visibleAnnotations))) {
      return;
    }
    List<MethodNode> methods = hierarchy.stream().flatMap(type -> type.methods.stream()).toList();
    List<MethodNode> setup = new ArrayList<>(outerSetup);
    methods.stream().filter(method -> isSetup(method, methods)).forEach(setup::add);
    boolean hasCluster =
        outerHasCluster
            || setup.stream().anyMatch(EverydayTests::hasClusterParameter)
            || hierarchy.stream()
                .flatMap(type -> type.fields.stream())
                .anyMatch(field -> injectsCluster(field.visibleAnnotations));

    for (MethodNode test : methods) {
      if (has(test.visibleAnnotations, TEST) && !isInAnotherTier(test.visibleAnnotations)) {
        List<MethodNode> roots = new ArrayList<>(setup);
        methods.stream()
            .filter(method -> method == test || isSourceOf(test, method))
            .forEach(roots::add);
        Uses uses = code.reachableFrom(roots);
        if (calls(uses, STARTS_PROCESS) || mentions(uses, CERTS_COMMAND)) {
          violations.put(test.name, "a child process");
        } else if (startsCluster(uses) || hasCluster || hasClusterParameter(test)) {
          violations.put(test.name, "a cluster in real time");
        }
      }
    }
    for (ClassNode type : hierarchy) {
      for (InnerClassNode inner : type.innerClasses) {
        if (type.name.equals(inner.outerName) && (inner.access & Opcodes.ACC_STATIC) == 0) {
          check(code.hierarchy(inner.name), setup, hasCluster, violations);
        }
      }
    }
  }

  /**
   * Returns whether a method may run for every test. A kit calls those that a subclass overrides.
   */
  @SuppressWarnings("ReferenceEquality") // Each method has one node.
  private static boolean isSetup(MethodNode method, List<MethodNode> all) {
    if (has(method.visibleAnnotations, TEST)) {
      return false;
    }
    return method.name.endsWith("init>")
        || has(method.visibleAnnotations, SETUP)
        || ((method.access & Opcodes.ACC_PRIVATE) == 0
            && all.stream()
                .anyMatch(other ->
                    other != method
                        && other.name.equals(method.name)
                        && other.desc.equals(method.desc)));
  }

  private static boolean isSourceOf(MethodNode test, MethodNode method) {
    return stream(test.visibleAnnotations)
        .filter(annotation -> annotation.desc.endsWith("/MethodSource;"))
        .map(source ->
            values(source).isEmpty() ? List.of(test.name) : (List<?>) values(source).get(1))
        .anyMatch(names -> names.contains(method.name));
  }

  private static boolean startsCluster(Uses uses) {
    boolean describesCluster =
        calls(uses, WRITES_CLUSTER_SETTINGS) || mentions(uses, CLUSTER_SETTING);
    return calls(uses, STARTS_CLUSTER) || (describesCluster && calls(uses, STARTS_NODE));
  }

  private static boolean calls(Uses uses, Pattern method) {
    return uses.calls().stream().anyMatch(method.asMatchPredicate());
  }

  private static boolean mentions(Uses uses, Pattern text) {
    return uses.strings().stream().anyMatch(text.asPredicate());
  }

  private static boolean hasClusterParameter(MethodNode method) {
    return method.visibleParameterAnnotations != null
        && Stream.of(method.visibleParameterAnnotations).anyMatch(EverydayTests::injectsCluster);
  }

  private static boolean injectsCluster(@Nullable List<AnnotationNode> annotations) {
    return stream(annotations)
        .anyMatch(one -> one.desc.endsWith("/TestKv;") && values(one).contains(true));
  }

  private static boolean isInAnotherTier(@Nullable List<AnnotationNode> annotations) {
    for (AnnotationNode annotation : stream(annotations).toList()) {
      if (annotation.desc.endsWith("/Tag;") && OTHER_TIERS.contains(values(annotation).get(1))) {
        return true;
      }
      // The compiler wraps repeated tags.
      if (annotation.desc.endsWith("/Tags;")
          && values(annotation).get(1) instanceof List<?> tags
          && isInAnotherTier(tags.stream().map(AnnotationNode.class::cast).toList())) {
        return true;
      }
    }
    return false;
  }

  private static boolean has(@Nullable List<AnnotationNode> annotations, Pattern type) {
    return stream(annotations).anyMatch(annotation -> type.matcher(annotation.desc).matches());
  }

  /** Returns the names and values of an annotation's elements, alternating. */
  private static List<Object> values(AnnotationNode annotation) {
    return Objects.requireNonNullElse(annotation.values, List.of());
  }

  private static Stream<AnnotationNode> stream(@Nullable List<AnnotationNode> annotations) {
    return annotations == null ? Stream.empty() : annotations.stream();
  }
}
