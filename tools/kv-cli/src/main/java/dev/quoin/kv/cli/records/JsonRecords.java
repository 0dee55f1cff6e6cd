package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cli.command.Timestamps;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.text.Utf8;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses JSON Lines records. A key or value that is not valid UTF-8 is stored in Base64, in a field
 * with the suffix {@code Base64}: {@code {"key":"a","valueBase64":"/w=="}}. An entry that expires
 * has an additional field: {@code "expires":"2026-01-31T12:00:00Z"}.
 */
final class JsonRecords {
  static final String EXPIRES = "expires";

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(1_000).build())
          .build();

  /**
   * Finds names such as ttl, PTTL, ttlSeconds, Expiry and expires_at, but not card_expiry or
   * expired.
   */
  private static final Pattern EXPIRY_NAME =
      Pattern.compile("(?i)(^|[ _-])(p?ttl|expires)|^[ _-]?expir(?!ed)");

  /** How exports say that an entry does not expire. */
  private static final Set<String> NO_EXPIRY = Set.of("", "null", "false", "0", "-1");

  private JsonRecords() {}

  /** Parses one line, or throws {@link UsageException} if it is not a valid record. */
  static FileRecord parse(Bytes line) {
    Bytes key = null;
    Bytes value = null;
    Expiry expiry = null;
    Map<String, String> unknown = new HashMap<>();
    // Decode the line first, because Jackson accepts some invalid UTF-8 sequences.
    String text = Utf8.decode(line);
    if (text == null) {
      throw new UsageException("not valid UTF-8; use keyBase64 or valueBase64 for binary data");
    }
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      expect(json.nextToken() == JsonToken.START_OBJECT, "a JSON object on each line");
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = json.currentName();
        JsonToken token = json.nextToken();
        switch (name) {
          case "key" -> key = checkUnset(name, key, text(json, token));
          case "value" -> value = checkUnset(name, value, text(json, token));
          case "keyBase64" -> key = checkUnset(name, key, base64(json, token));
          case "valueBase64" -> value = checkUnset(name, value, base64(json, token));
          case EXPIRES -> expiry = checkUnset(name, expiry, moment(json, token));
          default -> {
            unknown.put(name, json.getString());
            json.skipChildren();
          }
        }
      }
      expect(json.currentToken() == JsonToken.END_OBJECT, "a complete JSON object");
      expect(json.nextToken() == null, "nothing after the JSON object");
    } catch (JacksonException e) {
      throw new UsageException("invalid JSON: " + e.getOriginalMessage());
    }
    if (key == null || value == null) {
      throw new UsageException(
          "missing field \""
              + (key == null ? "key" : "value")
              + "\" (expected: {\"key\":…,\"value\":…})");
    }
    if (expiry == null) {
      unknown.forEach(JsonRecords::rejectIfExpiry);
    }
    return new FileRecord(key, value, expiry == null ? Expiry.NEVER : expiry);
  }

  /**
   * Rejects a field or column that seems to hold an expiry, because ignoring it would keep the
   * entry for ever.
   */
  static void rejectIfExpiry(String name, String text) {
    if (EXPIRY_NAME.matcher(name).find() && !NO_EXPIRY.contains(text)) {
      throw new UsageException(
          "\"%s\" is not loaded, so the entry would never expire; give the time in the field expires of a JSON line, or remove it"
              .formatted(name));
    }
  }

  private static Bytes text(JsonParser json, JsonToken token) {
    expect(token == JsonToken.VALUE_STRING, "a string in field " + json.currentName());
    try {
      return Bytes.copyOf(
          StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(json.getString())));
    } catch (CharacterCodingException e) {
      throw new UsageException(
          "field %s contains an unpaired surrogate".formatted(json.currentName()));
    }
  }

  private static <T> T checkUnset(String name, @Nullable T before, T found) {
    if (before != null) {
      throw new UsageException("field " + name + " duplicates an earlier field of the record");
    }
    return found;
  }

  private static Bytes base64(JsonParser json, JsonToken token) {
    expect(token == JsonToken.VALUE_STRING, "a string in field " + json.currentName());
    try {
      return UnsafeBytes.wrap(Base64.getDecoder().decode(json.getString()));
    } catch (IllegalArgumentException e) {
      throw new UsageException("field " + json.currentName() + ": " + e.getMessage());
    }
  }

  private static Expiry moment(JsonParser json, JsonToken token) {
    expect(token == JsonToken.VALUE_STRING, "a string in field " + json.currentName());
    try {
      return Expiry.at(Timestamps.parse(json.getString()));
    } catch (DateTimeParseException e) {
      throw new UsageException(
          "field %s: %s (expected: a timestamp with a time zone, such as 2026-01-31T12:00:00Z)"
              .formatted(json.currentName(), json.getString()));
    }
  }

  private static void expect(boolean condition, String what) {
    if (!condition) {
      throw new UsageException("expected " + what);
    }
  }
}
