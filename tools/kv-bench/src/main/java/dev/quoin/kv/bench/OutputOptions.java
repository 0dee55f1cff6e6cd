package dev.quoin.kv.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands whose report is available as both text and JSON. */
public final class OutputOptions {
  @Option(names = "--json", description = "Write all results to this file as JSON.")
  @Nullable Path jsonFile;

  @Option(names = "-w", description = "Output format: table or json (default: table).")
  String format = "table";

  public void validate(BenchCommand command) {
    command.check(
        List.of("table", "json").contains(format), "-w: %s (expected: table or json)", format);
  }

  /** Prints the report in the selected format, and writes the JSON file if one was requested. */
  public void print(String text, String json, PrintWriter out) throws IOException {
    out.print(format.equals("json") ? json + System.lineSeparator() : text);
    out.flush();
    if (jsonFile != null) {
      write(jsonFile, json);
    }
  }

  /** Writes a file, creating its parent directories if necessary. */
  public static void write(Path file, String content) throws IOException {
    Path parent = file.toAbsolutePath().getParent();
    try {
      if (parent != null && !Files.isDirectory(parent)) {
        Files.createDirectories(parent);
      }
      Files.writeString(file, content);
    } catch (IOException e) {
      // Some failures, such as a denied access, have only their type as a reason.
      String reason = e instanceof FileSystemException known ? known.getReason() : e.getMessage();
      throw new IOException("cannot write " + file + ": " + (reason == null ? e : reason), e);
    }
  }
}
