package dev.quoin.kv.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.json.ReleasePairs.Declared;
import dev.quoin.kv.json.ReleasePairs.Pair;
import dev.quoin.kv.json.ReleasePairs.Part;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.type.TypeFactory;

/**
 * Two releases take turns to rewrite a row. Its class is a random nesting of {@link ReleasePairs},
 * lists, sets and maps around a number, for which the releases have different types.
 *
 * <p>After each rewrite, the writer must read what it would from {@code encode}. The other release
 * must read the new shared fields, and its own fields and digits as they were. Each rewrite is
 * repeated, and must give the same result within a number of steps that follows from the row's
 * size.
 */
@Tag("extended")
class RewriteSearchTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();
  private static final List<Class<?>> CONTAINERS = List.of(List.class, Set.class, Map.class);
  private static final List<Class<?>> NUMBERS =
      List.of(Integer.class, Float.class, Double.class, BigDecimal.class);

  private static final int MAX_DEPTH = 40;

  /** Only this many of the innermost levels have several elements, so a deep row stays small. */
  private static final int WIDE_LEVELS = 4;

  /** One level of a row's class, in one release. A container and the number have no factory. */
  private record Level(Class<?> type, ReleasePairs.@Nullable Factory factory) {}

  private static final class Release {
    private final SplittableRandom random;
    private final List<Level> levels;
    private final JsonCodec<Object> codec;

    /** Keeps the elements of a set distinct, also for a release that reads less of them. */
    private int counter;

    Release(List<Level> levels, SplittableRandom random) {
      this.random = random;
      this.levels = levels;
      this.codec =
          JsonCodec.of(
              new TypeReference<Object>() {
                @Override
                public Type getType() {
                  return type(0);
                }
              });
    }

    private JavaType type(int depth) {
      Class<?> type = levels.get(depth).type;
      if (NUMBERS.contains(type)) {
        return TYPES.constructType(type);
      }
      return type == Map.class
          ? TYPES.constructMapType(Map.class, TYPES.constructType(String.class), type(depth + 1))
          : TYPES.constructParametricType(type, type(depth + 1));
    }

    boolean hasDefaultInArray() {
      return levels.stream()
          .dropWhile(level -> !Collection.class.isAssignableFrom(level.type))
          .anyMatch(level -> level.type == ReleasePairs.Defaulted.class);
    }

    Object create(int depth) {
      Level level = levels.get(depth);
      if (level.factory != null) {
        return level.factory.create(random.nextInt(3), text(random), create(depth + 1));
      } else if (NUMBERS.contains(level.type)) {
        String digits = ++counter + ".1" + random.nextLong(Long.MAX_VALUE);
        return MAPPER.convertValue(new BigDecimal(digits), level.type);
      }
      Map<String, Object> children = new HashMap<>();
      int size = levels.size() - depth > WIDE_LEVELS ? 1 : random.nextInt(1, 4);
      while (children.size() < size) {
        children.put("k/" + random.nextInt(100), create(depth + 1));
      }
      if (level.type == Map.class) {
        return children;
      }
      return level.type == Set.class
          ? new LinkedHashSet<>(children.values())
          : new ArrayList<>(children.values());
    }

    private static @Nullable String text(SplittableRandom random) {
      return Arrays.asList(null, "card", "visa", "").get(random.nextInt(4));
    }

    /** Leaves lists and sets alone, because a replaced element is a new value. */
    Object change(Object value, int depth, SplittableRandom random) {
      if (value instanceof Part<?> part) {
        return levels
            .get(depth)
            .factory
            .create(
                random.nextInt(3),
                random.nextBoolean() ? part.own() : text(random),
                change(part.child(), depth + 1, random));
      } else if (value instanceof Map<?, ?> map) {
        Map<Object, Object> changed = new HashMap<>();
        map.forEach((key, child) -> changed.put(key, change(child, depth + 1, random)));
        return changed;
      }
      return value;
    }
  }

  /** Returns a value with equality, which has one field of each part and of each number. */
  private static Object view(
      Object value, Function<Part<?>, @Nullable Object> field, Function<Number, Object> digits) {
    return switch (value) {
      case Part<?> part -> Arrays.asList(field.apply(part), view(part.child(), field, digits));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, e -> view(e.getValue(), field, digits)));
      case Collection<?> elements -> {
        List<Object> views = elements.stream().map(each -> view(each, field, digits)).toList();
        yield value instanceof Set ? new HashSet<>(views) : views;
      }
      default -> digits.apply((Number) value);
    };
  }

  private static Object shared(Object value) {
    return view(value, Part::shared, Number::intValue);
  }

  private static Object own(Object value) {
    return view(value, Part::own, number -> number);
  }

  private static List<Release> releases(SplittableRandom random) {
    List<Level> older = new ArrayList<>();
    List<Level> newer = new ArrayList<>();
    int depth = random.nextInt(1, 1 + (random.nextInt(20) == 0 ? MAX_DEPTH : WIDE_LEVELS));
    while (older.size() < depth) {
      if (!older.isEmpty() && random.nextBoolean()) {
        Level container = new Level(CONTAINERS.get(random.nextInt(CONTAINERS.size())), null);
        older.add(container);
        newer.add(container);
      } else {
        // A subclass's type arguments are erased, so Jackson writes no type IDs below it.
        boolean isErased = older.stream().anyMatch(level -> isPolymorphic(level.type));
        List<Pair> pairs =
            ReleasePairs.ALL.stream()
                .filter(pair -> !(isErased && isPolymorphic(pair.older().type())))
                .toList();
        boolean isInArray =
            older.stream().anyMatch(level -> Collection.class.isAssignableFrom(level.type));
        Pair pair =
            !isInArray && random.nextInt(5) == 0
                ? ReleasePairs.UNORDERED
                : pairs.get(random.nextInt(pairs.size()));
        older.add(level(pair.older()));
        newer.add(level(pair.newer()));
      }
    }
    older.add(new Level(NUMBERS.get(random.nextInt(NUMBERS.size())), null));
    newer.add(new Level(NUMBERS.get(random.nextInt(NUMBERS.size())), null));
    return List.of(new Release(older, random), new Release(newer, random));
  }

  private static boolean isPolymorphic(Class<?> type) {
    return type.isAnnotationPresent(JsonTypeInfo.class);
  }

  private static Level level(Declared declared) {
    return new Level(declared.type(), declared.factory());
  }

  private static void run(long seed, int rows) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int row = 0; row < rows; row++) {
      List<Release> releases = releases(random);
      Release creator = releases.get(random.nextInt(2));
      Bytes stored = creator.codec.encode(creator.create(0));
      for (int step = 0; step < 5; step++) {
        int writer = random.nextInt(2);
        checkSteps(stored, releases.get(writer));
        long changes = random.nextLong();
        Bytes result = rewrite(stored, releases.get(writer), releases.get(1 - writer), changes);
        Bytes again = rewrite(stored, releases.get(writer), releases.get(1 - writer), changes);
        assertThat(JsonTrees.differences(tree(result), tree(again)))
            .as("%s and %s", result.toUtf8(), again.toUtf8())
            .allMatch(path -> path.endsWith("/first"), "shows the order of a set");
        stored = result;
      }
    }
  }

  private static JsonNode tree(Bytes json) {
    return JsonTrees.read(MAPPER, json);
  }

  /**
   * Counts how often the search for decoded elements looks into a stored array. The rest of a
   * rewrite passes over the row a fixed number of times.
   */
  private static void checkSteps(Bytes stored, Release writer) {
    AtomicInteger steps = new AtomicInteger();
    JsonNode counting =
        counting(
            tree(stored),
            () ->
                assertThat(steps.incrementAndGet())
                    .as(() -> "steps in " + stored.toUtf8())
                    .isLessThan(stored.length()));
    var _ = JsonTrees.includes(counting, tree(writer.codec.write(writer.codec.decode(stored))));
  }

  @SuppressWarnings({"serial", "unchecked"}) // ArrayNode narrows the generic deepCopy
  private static JsonNode counting(JsonNode node, Runnable step) {
    if (node instanceof ObjectNode object) {
      object.properties().forEach(field -> field.setValue(counting(field.getValue(), step)));
    } else if (node.isArray()) {
      ArrayNode array =
          new ArrayNode(JsonNodeFactory.instance) {
            @Override
            public JsonNode get(int index) {
              step.run();
              return super.get(index);
            }
          };
      node.forEach(element -> array.add(counting(element, step)));
      return array;
    }
    return node;
  }

  private static Bytes rewrite(Bytes stored, Release writer, Release other, long changes) {
    AtomicReference<Object> changed = new AtomicReference<>();
    Bytes result =
        writer.codec.rewrite(
            stored,
            old ->
                changed.updateAndGet(none -> writer.change(old, 0, new SplittableRandom(changes))));

    String step = "%s rewrites %s as %s".formatted(writer.codec, stored.toUtf8(), result.toUtf8());
    assertThatCode(() -> writer.codec.decode(result)).as("%s", step).doesNotThrowAnyException();
    assertThatCode(() -> other.codec.decode(result)).as("%s", step).doesNotThrowAnyException();
    Object expected = writer.codec.decode(writer.codec.encode(changed.get()));
    boolean replacesList = writer.hasDefaultInArray() && !stored.toUtf8().contains("status");
    for (Release reader : List.of(writer, other)) {
      Object actual = reader.codec.decode(result);
      Object unchanged = reader == writer ? expected : other.codec.decode(stored);
      assertThat(shared(actual)).as("%s", step).isEqualTo(shared(expected));
      if (reader == writer || !replacesList) {
        assertThat(own(actual)).as("%s", step).isEqualTo(own(unchanged));
      }
    }
    return result;
  }

  @Test
  void bothReleasesReadARowThatEitherHasRewritten() {
    run(Seeds.next("rewrites"), 300);
  }

  @SeedSearch(seeds = 20)
  void guaranteeHoldsInManySeeds(long seed) {
    run(seed, 1_000);
  }
}
