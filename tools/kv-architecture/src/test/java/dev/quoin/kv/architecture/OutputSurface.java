package dev.quoin.kv.architecture;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The JSON fields that commands print, with the file that writes each. They are read from the
 * sources, because many appear only after a failure or a long run. Computed names are not found.
 */
final class OutputSurface {
  private static final Pattern WRITES_JSON =
      Pattern.compile(
          "JsonGenerator|JsonReport|ResultJson|enum (Label|Metric) |RowPrinter|\\.result\\(|printResult\\(");

  private OutputSurface() {}

  static SortedSet<String> lines() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : List.of("kv-cli", "kv-bench", "kv-netty")) {
      for (Path source : SourceTree.javaFilesUnder(SourceTree.main(module))) {
        if (WRITES_JSON.matcher(Files.readString(source)).find()) {
          sources.add(source);
        }
      }
    }
    SortedSet<String> lines = new TreeSet<>();
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              javac.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        Path file = files.asPath(unit.getSourceFile()).getFileName();
        new TreeScanner<Void, Void>() {
          @Override
          public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
            add(fieldNames(call));
            return super.visitMethodInvocation(call, null);
          }

          @Override
          public Void visitNewClass(NewClassTree creation, Void unused) {
            // The columns of a table are fields in JSON, unless the format is fixed.
            if (creation.getIdentifier().toString().equals("RowPrinter")
                && !creation.getArguments().get(0).toString().equals("OutputFormat.TABLE")) {
              add(creation.getArguments());
            } else if (creation.getIdentifier().toString().matches("Label|Metric")) {
              // The constants of these enums are the fields of a benchmark's results.
              add(creation.getArguments().subList(0, 1));
            }
            return super.visitNewClass(creation, null);
          }

          private void add(List<? extends ExpressionTree> names) {
            for (ExpressionTree name : names) {
              if (name instanceof LiteralTree literal) {
                lines.add("json " + file + " " + literal.getValue());
              }
            }
          }
        }.scan(unit, null);
      }
    }
    return lines;
  }

  /** Returns the arguments of a call that name a field. */
  private static List<? extends ExpressionTree> fieldNames(MethodInvocationTree call) {
    String method = call.getMethodSelect().toString();
    List<? extends ExpressionTree> arguments = call.getArguments();
    if (method.matches(".*\\.write\\w*Field\\w*|fields\\.put")) {
      return arguments.subList(0, 1);
    } else if (method.equals("Map.of")) {
      return IntStream.range(0, arguments.size() / 2).mapToObj(i -> arguments.get(2 * i)).toList();
    }
    boolean takesGenerator = arguments.size() > 1 && arguments.get(0).toString().equals("json");
    return takesGenerator ? arguments.subList(1, 2) : List.of();
  }
}
