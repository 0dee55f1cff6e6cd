package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IBundleCoverage;
import org.jacoco.core.tools.ExecFileLoader;
import org.jacoco.report.DirectorySourceFileLocator;
import org.jacoco.report.FileMultiReportOutput;
import org.jacoco.report.IReportVisitor;
import org.jacoco.report.html.HTMLFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the line coverage of the published modules, whose tests run before this one. The report is
 * written to {@code target/coverage}.
 */
@Tag("campaign")
@Tag("coverage")
final class CoverageTest {
  private static final double MIN_PER_MODULE = 0.90;
  private static final double MIN_OVERALL = 0.95;

  private static final Path GENERATED = Path.of("dev/quoin/kv/transport/grpc/v1");

  @Test
  void lineCoverageMeetsThePerModuleAndOverallMinimums() throws IOException {
    ExecFileLoader runs = new ExecFileLoader();
    List<String> withoutData = new ArrayList<>();
    for (Modules.Module module : published()) {
      Path run = directory(module).resolve("target/jacoco.exec");
      if (Files.exists(run)) {
        runs.load(run.toFile());
      } else {
        withoutData.add(module.name());
      }
    }
    assertThat(withoutData).as("modules without coverage data; run 'mvn verify -Pfull'").isEmpty();
    assumeTrue(
        fullDiskTestsRan(), "the full-disk tests were skipped, because this user cannot mount");

    List<IBundleCoverage> bundles = new ArrayList<>();
    for (Modules.Module module : published()) {
      bundles.add(analyse(module, runs));
    }
    report(bundles, runs);
    int lines = 0;
    int run = 0;
    List<String> low = new ArrayList<>();
    StringBuilder table = new StringBuilder();
    for (IBundleCoverage bundle : bundles) {
      lines += bundle.getLineCounter().getTotalCount();
      run += bundle.getLineCounter().getCoveredCount();
      double ratio = bundle.getLineCounter().getCoveredRatio();
      table.append(String.format(Locale.ROOT, "%n%-20s %.3f", bundle.getName(), ratio));
      if (ratio < MIN_PER_MODULE) {
        low.add(bundle.getName());
      }
    }
    assertThat(low).as("modules with less than %s: %s", MIN_PER_MODULE, table).isEmpty();
    assertThat((double) run / lines).as("all modules: %s", table).isGreaterThan(MIN_OVERALL);
  }

  private static List<Modules.Module> published() {
    return Modules.all().stream()
        .filter(module -> !Set.of("kv-bench", "kv-dist", "kv-examples").contains(module.name()))
        .toList();
  }

  /** These tests cover many lines, but only run if the user may mount a file system. */
  private static boolean fullDiskTestsRan() throws IOException {
    Path reports = directory(Modules.named("kv-storage-rocks")).resolve("target/surefire-reports");
    try (var files = Files.walk(reports)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        if (file.toString().endsWith("FullDiskTest.xml")) {
          return !Files.readString(file).contains("<skipped");
        }
      }
    }
    return false;
  }

  private static Path directory(Modules.Module module) {
    return SourceTree.directory(module.name());
  }

  private static IBundleCoverage analyse(Modules.Module module, ExecFileLoader runs)
      throws IOException {
    CoverageBuilder builder = new CoverageBuilder();
    Analyzer analyzer = new Analyzer(runs.getExecutionDataStore(), builder);
    Path classes = directory(module).resolve("target/classes");
    try (var files = Files.walk(classes)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        if (file.toString().endsWith(".class") && !classes.relativize(file).startsWith(GENERATED)) {
          analyzer.analyzeAll(file.toFile());
        }
      }
    }
    return builder.getBundle(module.name());
  }

  private static void report(List<IBundleCoverage> bundles, ExecFileLoader runs)
      throws IOException {
    IReportVisitor visitor =
        new HTMLFormatter().createVisitor(new FileMultiReportOutput(new File("target/coverage")));
    visitor.visitInfo(
        runs.getSessionInfoStore().getInfos(), runs.getExecutionDataStore().getContents());
    var group = visitor.visitGroup("Quoin");
    for (IBundleCoverage bundle : bundles) {
      File sources = SourceTree.main(bundle.getName()).toFile();
      group.visitBundle(bundle, new DirectorySourceFileLocator(sources, "UTF-8", 4));
    }
    visitor.visitEnd();
  }
}
