package dev.quoin.kv.cli.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Entry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Escapes;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Prints the results of a command in the selected {@link OutputFormat}. */
public abstract class ResultPrinter {
  final PrintStream out;

  private ResultPrinter(PrintStream out) {
    this.out = out;
  }

  public static ResultPrinter of(OutputFormat format, PrintStream out) throws IOException {
    return of(format, out, /* readableKeys= */ false, /* inShell= */ false);
  }

  static ResultPrinter of(
      OutputFormat format, PrintStream out, boolean readableKeys, boolean inShell)
      throws IOException {
    return switch (format) {
      case SIMPLE -> new Simple(out, readableKeys, inShell);
      case JSON -> new Json(out);
      case TABLE -> new Table(out);
    };
  }

  /** Prints the result of reading a single key. */
  public abstract void value(Entry entry) throws IOException;

  /** Prints one entry of a scan. */
  public abstract void entry(Entry entry, boolean keyOnly) throws IOException;

  /** Prints a change reported by a watch. */
  public abstract void change(Change change) throws IOException;

  /** Prints the footer of a scan, if the format has one. */
  public void end() throws IOException {}

  /** Prints an outcome: {@code plain} in the simple format, otherwise {@code fields}. */
  public abstract void result(String plain, Map<String, Object> fields) throws IOException;

  final void raw(Bytes bytes) {
    out.write(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  private static final class Simple extends ResultPrinter {
    private final boolean readableKeys;
    private final boolean inShell;

    Simple(PrintStream out, boolean readableKeys, boolean inShell) {
      super(out);
      this.readableKeys = readableKeys;
      this.inShell = inShell;
    }

    /** A terminal cannot show the bytes of a tuple, so it gets the notation without the option. */
    private void key(Bytes key) {
      if (readableKeys
          || (out instanceof EscapingPrintStream && KeyFormatter.asTuple(key) != null)) {
        out.print(KeyFormatter.format(key));
      } else {
        field(key);
      }
    }

    /**
     * On a terminal, a line feed or a tab in a key or value would imitate another row or column.
     */
    private void field(Bytes bytes) {
      if (out instanceof EscapingPrintStream) {
        out.print(Escapes.of(bytes, Escapes.UNSAFE));
      } else {
        raw(bytes);
      }
    }

    /**
     * A pipe or a file gets exactly the value. On a terminal a prompt follows it, and in a shell
     * the next command's result, so there a line feed ends it.
     */
    @Override
    public void value(Entry entry) {
      raw(entry.value());
      if (inShell || out instanceof EscapingPrintStream) {
        out.write('\n');
      }
    }

    @Override
    public void entry(Entry entry, boolean keyOnly) {
      key(entry.key());
      if (!keyOnly) {
        out.write('\t');
        field(entry.value());
      }
      out.write('\n');
    }

    /** Prints only the key for a deletion. An empty value is distinguished by its tab. */
    @Override
    public void change(Change change) {
      key(change.key());
      change
          .value()
          .ifPresent(value -> {
            out.write('\t');
            field(value);
          });
      out.write('\n');
    }

    @Override
    public void result(String plain, Map<String, Object> fields) {
      out.print(plain);
      out.write('\n');
    }
  }

  private static final class Json extends ResultPrinter {
    private final JsonGenerator json;

    Json(PrintStream out) throws IOException {
      super(out);
      this.json = JsonOutput.generator(out);
    }

    @Override
    public void value(Entry entry) throws IOException {
      entry(entry, false);
    }

    @Override
    public void entry(Entry entry, boolean keyOnly) throws IOException {
      json.writeStartObject();
      JsonOutput.field(json, "key", entry.key());
      if (!keyOnly) {
        JsonOutput.field(json, "value", entry.value());
      }
      json.writeStringProperty("version", entry.version().toString());
      endLine();
    }

    @Override
    public void change(Change change) throws IOException {
      json.writeStartObject();
      JsonOutput.field(json, "key", change.key());
      Optional<Bytes> value = change.value();
      if (value.isPresent()) {
        JsonOutput.field(json, "value", value.get());
      } else {
        json.writeNullProperty("value");
      }
      if (change.isExpiry()) {
        json.writeBooleanProperty("expired", true);
      }
      Optional<Bytes> previous = change.previous();
      if (previous.isPresent()) {
        JsonOutput.field(json, "previous", previous.get());
      }
      json.writeStringProperty("version", change.version().toString());
      json.writeStringProperty("time", change.time().toString());
      json.writeStringProperty("token", change.token());
      endLine();
    }

    @Override
    public void result(String plain, Map<String, Object> fields) throws IOException {
      json.writeStartObject();
      for (Map.Entry<String, Object> field : fields.entrySet()) {
        json.writeName(field.getKey());
        if (field.getValue() instanceof Number number) {
          json.writeNumber(number.longValue());
        } else if (field.getValue() instanceof Boolean flag) {
          json.writeBoolean(flag);
        } else {
          json.writeString(field.getValue().toString());
        }
      }
      endLine();
    }

    private void endLine() throws IOException {
      json.writeEndObject();
      json.flush();
      out.write('\n');
    }
  }

  /** Uses fixed-width columns, so that a long scan can be printed without buffering. */
  private static final class Table extends ResultPrinter {
    private static final int KEY_WIDTH = 32;
    private static final String ROW = "%-" + KEY_WIDTH + "s  %-24s  %s%n";
    private long rows;

    Table(PrintStream out) {
      super(out);
    }

    @Override
    public void value(Entry entry) {
      entry(entry, false);
    }

    @Override
    public void entry(Entry entry, boolean keyOnly) {
      row(entry.key(), entry.version(), keyOnly ? "" : "VALUE", keyOnly ? "" : entry.value());
    }

    @Override
    public void change(Change change) {
      row(change.key(), change.version(), "VALUE", change.value().map(Bytes::toString).orElse("-"));
    }

    private void row(Bytes key, Version version, String heading, Object value) {
      if (rows++ == 0) {
        out.printf(ROW, "KEY", "VERSION", heading);
      }
      out.printf(ROW, KeyFormatter.format(key), version, value);
    }

    @Override
    public void end() {
      out.printf(Locale.ROOT, "%,d entries%n", rows);
    }

    @Override
    public void result(String plain, Map<String, Object> fields) {
      fields.forEach((name, field) -> out.printf("%-12s  %s%n", name, field));
    }
  }
}
