package dev.quoin.kv.cli.logging;

import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.server.config.LoggingConfig.Component;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Formats log records as lines that no text in a message or an exception can break or imitate. */
final class LineFormat extends Formatter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Standard error would escape some of these characters in a way that is not JSON. */
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private final boolean isJson;

  LineFormat(boolean isJson) {
    this.isJson = isJson;
  }

  @Override
  public String format(LogRecord record) {
    String logger = Objects.requireNonNullElse(record.getLoggerName(), "");
    String message = String.valueOf(formatMessage(record));
    return (isJson ? json(record, logger, message) : text(record, logger, message))
        + System.lineSeparator();
  }

  private static String text(LogRecord record, String logger, String message) {
    Component component = LoggerComponents.of(logger);
    String prefix =
        "%s %-5s %s: "
            .formatted(
                TIME.format(record.getInstant()),
                level(record.getLevel()),
                component == Component.LIBRARIES && !logger.isEmpty() ? logger : component.label());
    return Stream.concat(
            Stream.of(message),
            stackTrace(record).lines().map(line -> "| " + line.replace("\t", "  ")))
        .map(line -> Escapes.of(prefix + line))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private static String json(LogRecord record, String logger, String message) {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
      json.writeStartObject();
      json.writeStringProperty("time", TIME.format(record.getInstant()));
      json.writeStringProperty("level", level(record.getLevel()));
      json.writeStringProperty("component", LoggerComponents.of(logger).label());
      json.writeStringProperty("logger", logger);
      json.writeStringProperty("message", message);
      if (record.getThrown() != null) {
        json.writeStringProperty("stackTrace", stackTrace(record));
      }
      json.writeEndObject();
    }
    // DEL is the one control character that Jackson never escapes.
    return line.toString().replace("\177", "\\u007F");
  }

  private static String stackTrace(LogRecord record) {
    StringWriter trace = new StringWriter();
    if (record.getThrown() != null) {
      record.getThrown().printStackTrace(new PrintWriter(trace));
    }
    return trace.toString();
  }

  private static String level(Level level) {
    if (level.intValue() >= Level.SEVERE.intValue()) {
      return "ERROR";
    } else if (level.intValue() >= Level.WARNING.intValue()) {
      return "WARN";
    }
    return level.intValue() >= Level.INFO.intValue() ? "INFO" : "DEBUG";
  }
}
