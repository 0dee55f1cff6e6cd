package dev.quoin.kv.architecture;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the search of the API calls every public method of kv-api, or says why it does not.
 */
@Tag("extended")
final class SearchCoverageTest {
  private static final String API = "dev.quoin.kv";
  private static final String SEARCH = "dev.quoin.kv.tck.search";

  /** Methods that every class, enum or record has. */
  private static final Set<String> GENERIC =
      Set.of("equals", "hashCode", "toString", "values", "valueOf");

  /**
   * The reasons for exclusions, each with a regular expression for the methods that it excludes.
   */
  private static final Map<String, String> EXCLUDED =
      Map.ofEntries(
          entry(
              "a value type, which does not reach a store",
              "(Bytes|UnsafeBytes|Version|ErrorCode|KvException)\\..*"),
          entry("a codec does not reach a store; TypedSuite tests them", "Codec\\..*"),
          entry(
              "a codec does not reach a store; TupleCodecTest tests it", "Tuple(Codec|Field)\\..*"),
          entry(
              "KeyspaceSuite and PairsTest test them",
              "Kv\\.(create|drop)Keyspace\\(.*|(Route|SizeLimits|Usage)\\..*|\\w+\\.usage\\(KeyRange\\)"),
          entry("only applies a codec", "TypedKeyspace\\.(decode|encodeKey)\\(.*"),
          entry("called by TypedReadView", "ReadView\\..*|Transaction\\.page\\(.*"),
          entry("called by the streams that the search reads", "ScanIterator\\.forEachRemaining.*"),
          entry(
              "a shorthand for a call that the search makes",
              "Kv\\.(read\\(Set, Function|inTransaction\\(Consumer)\\)|(Transaction|TypedReadView)\\.stream\\(.*"),
          entry(
              "returns what the handle was created with",
              "\\w+\\.(name|timeout|keyspace|permits)\\(\\)|Lease\\.time\\(\\)"),
          entry(
              "a store reads its arguments with these",
              "(PutOptions|DeleteOptions)\\.(acknowledgement|expectedVersion|expiry|mustBeAbsent)\\(\\)"
                  + "|ReadOptions\\.consistency\\(\\)|WatchOptions\\.token\\(\\)|KeyRange\\.isEmpty\\(\\)"
                  + "|Batch\\.(writes|hasExpiry)\\(\\)|Expiry\\.(After\\.millis|At\\.epochMillis)\\(\\)"
                  + "|Scan\\.(readOptions|after|within)\\(.*"),
          entry(
              "called through the interface of the record",
              "(Batch|TransactionRequest)\\.\\w+\\.(key|keyspace)\\(\\)"),
          entry("the search compares the whole record", "Election\\.Leader\\.(token|value)\\(\\)"),
          entry("called through Reads", "Transaction\\.get(All)?\\(.*"),
          entry("called by Kv.read", "Kv\\.openView\\(.*|OpenReadView\\.close\\(\\)"),
          entry("called by TypedKeyspace.in", "Transaction\\.checkSameStore\\(Keyspace\\)"),
          entry("called by each stack, to reopen the store", "Kv\\.close\\(\\)"),
          entry(
              "needs another thread or waits forever; WatchSuite tests it",
              "(Typed)?Watch\\.(iterator|subscribe)\\(.*"),
          entry(
              "depends on the timing of background renewals and polls",
              "Lease\\.(onLost|remaining)\\(.*|Election\\.onChange\\(.*"));

  private final Set<String> uncalled = uncalled();

  @Test
  void everyMethodIsCalledOrExcluded() {
    assertThat(uncalled)
        .filteredOn(method -> EXCLUDED.values().stream().noneMatch(method::matches))
        .as("methods that need a step in %s, or a reason in this test", SEARCH)
        .isEmpty();
  }

  @Test
  void everyExclusionIsNeeded() {
    EXCLUDED.forEach((reason, methods) ->
        assertThat(uncalled).as(reason).anyMatch(Pattern.compile(methods).asMatchPredicate()));
  }

  private static Set<String> uncalled() {
    Set<String> methods =
        classesIn(API)
            .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
            .flatMap(type -> type.getMethods().stream())
            .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
            .filter(method -> !method.getModifiers().contains(JavaModifier.SYNTHETIC))
            .filter(method -> !GENERIC.contains(method.getName()))
            .map(SearchCoverageTest::signature)
            .collect(Collectors.toCollection(TreeSet::new));
    classesIn(SEARCH)
        .flatMap(type ->
            Stream.concat(
                type.getMethodCallsFromSelf().stream()
                    .map(call -> call.getTarget().resolveMember()),
                type.getMethodReferencesFromSelf().stream()
                    .map(call -> call.getTarget().resolveMember())))
        .forEach(target -> target.map(SearchCoverageTest::signature).ifPresent(methods::remove));
    return methods;
  }

  private static Stream<JavaClass> classesIn(String name) {
    return MainClasses.ALL.stream().filter(type -> type.getPackageName().equals(name));
  }

  /** Returns a name such as {@code Batch.Builder.put(Bytes, Bytes)}. */
  private static String signature(JavaMethod method) {
    List<String> parameters =
        method.getRawParameterTypes().stream().map(JavaClass::getSimpleName).toList();
    String owner = method.getOwner().getName().replace(API + ".", "").replace('$', '.');
    return owner + "." + method.getName() + "(" + String.join(", ", parameters) + ")";
  }
}
