package dev.quoin.kv.tck.internal.search;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.FailureHints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/**
 * Runs a {@link SeedSearch}. If {@code quoin.search.results} names a file, each run adds a line
 * with three tab-separated fields: the search, the run's milliseconds, and the command that replays
 * a failure.
 */
final class SearchRuns implements TestTemplateInvocationContextProvider {
  /** The length of a run that has no natural end, if the search has no time limit. */
  private static final Duration DEFAULT_RUN = Duration.ofMinutes(3);

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    String name =
        context.getRequiredTestClass().getSimpleName()
            + "#"
            + context.getRequiredTestMethod().getName();
    long first = Seeds.next(name);
    LongStream seeds = LongStream.iterate(first, seed -> seed + 1);
    Long seconds = Long.getLong("quoin.search.seconds");
    if (seconds == null) {
      int count =
          Seeds.rounds(context.getRequiredTestMethod().getAnnotation(SeedSearch.class).seeds());
      return seeds.limit(count).mapToObj(seed -> new Run(name, seed, null));
    }
    // JUnit executes each run before it takes the next from the stream.
    Instant end = Instant.now().plusSeconds(seconds);
    return seeds
        .takeWhile(seed -> seed == first || Instant.now().isBefore(end))
        .mapToObj(seed -> new Run(name, seed, end));
  }

  private static final class Run
      implements TestTemplateInvocationContext, ParameterResolver, AfterTestExecutionCallback {
    private final String name;
    private final long seed;
    private final Instant began = Instant.now();
    private final Instant end;

    Run(String name, long seed, @Nullable Instant end) {
      this.name = name;
      this.seed = seed;
      this.end = end == null ? began.plus(DEFAULT_RUN) : end;
    }

    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed = " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == long.class || type == Instant.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == long.class ? seed : end;
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
      String replay = "";
      if (context.getExecutionException().isPresent()) {
        // Maven runs a module's tests in its directory, which has the module's name.
        replay =
            "mvn -pl :%s -am test -Pquick '-Dtest=%s' -Dquoin.tck.seed=%s -Dquoin.tck.rounds=1"
                .formatted(Path.of("").toAbsolutePath().getFileName(), name, seed);
        if (began.plus(DEFAULT_RUN).isBefore(Instant.now())) {
          // Only a run without a natural end lasts this long, and its replay must get as far.
          long seconds = Duration.between(began, Instant.now()).toSeconds();
          replay += " -Dsurefire.timeout=0 -Dquoin.search.seconds=" + 2 * seconds;
        }
        FailureHints.recordSeed("repeat this run with: " + replay);
      }
      String results = System.getProperty("quoin.search.results");
      if (results != null) {
        long millis = Duration.between(began, Instant.now()).toMillis();
        Files.writeString(
            Path.of(results), name + "\t" + millis + "\t" + replay + "\n", CREATE, APPEND);
      }
    }
  }
}
