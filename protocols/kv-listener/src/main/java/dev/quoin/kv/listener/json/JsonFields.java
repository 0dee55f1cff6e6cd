package dev.quoin.kv.listener.json;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The parsed fields of a request, such as {@code {"key":"user:1","value":"Alice"}}. */
public final class JsonFields {
  public static final String KEYSPACE = "keyspace";
  public static final String LIMIT = "limit";
  public static final String TTL = "ttl";
  public static final String ACK = "ack";
  public static final String BY = "by";
  static final String DELTA = "delta";
  static final String VERSION = "version";
  static final String ABSENT = "absent";

  private final String operation;
  private final Map<String, Bytes> bytes = new LinkedHashMap<>();
  private @Nullable String keyspace;
  private long limit = Long.MAX_VALUE;
  private Expiry expiry = Expiry.NEVER;
  private long by = 1;
  private @Nullable String version;
  private @Nullable Acknowledgement acknowledgement;
  private boolean absent;

  private JsonFields(String operation) {
    this.operation = operation;
  }

  /**
   * Reads the object at the parser's current token.
   *
   * @param operation the name of the operation, for error messages
   * @param allowed the permitted field names; fields without a constant in this class are read as
   *     bytes
   */
  public static JsonFields read(JsonInput json, String operation, List<String> allowed)
      throws InvalidRequestException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new InvalidRequestException(
          "the value of \"" + operation + "\" must be an object with fields from " + allowed);
    }
    JsonFields fields = new JsonFields(operation);
    Set<String> seen = new HashSet<>();
    while (json.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = json.currentName();
      if (!allowed.contains(name)) {
        throw new InvalidRequestException(
            "unknown field \"" + name + "\" in " + operation + "; the valid fields are " + allowed);
      }
      if (!seen.add(name)) {
        throw new InvalidRequestException("duplicate field \"" + name + "\"");
      }
      json.nextToken();
      fields.read(json, name);
    }
    return fields;
  }

  private void read(JsonInput json, String name) throws InvalidRequestException {
    switch (name) {
      case KEYSPACE -> {
        expect(json.currentToken() == JsonToken.VALUE_STRING, name, "a string");
        keyspace = json.getString();
      }
      case LIMIT -> {
        expect(isLong(json) && json.getLongValue() >= 0, name, "an integer >= 0");
        limit = json.getLongValue();
      }
      case TTL -> {
        Duration ttl = JsonTtl.read(json);
        expect(ttl != null, name, JsonTtl.EXPECTED);
        expiry = ttl == null ? Expiry.NEVER : Expiry.after(ttl);
      }
      case ACK -> {
        boolean isStrong = "strong".equals(json.getString());
        expect(isStrong || "fast".equals(json.getString()), name, "\"fast\" or \"strong\"");
        acknowledgement = isStrong ? Acknowledgement.STRONG : Acknowledgement.FAST;
      }
      case VERSION -> {
        expect(json.currentToken() == JsonToken.VALUE_STRING, name, "a string");
        version = json.getString();
      }
      case ABSENT -> {
        expect(json.currentToken() == JsonToken.VALUE_TRUE, name, "true");
        absent = true;
      }
      case BY, DELTA -> {
        expect(isLong(json), name, "a 64-bit integer");
        by = json.getLongValue();
      }
      default -> bytes.put(name, bytes(json, name));
    }
  }

  static boolean isLong(JsonParser json) {
    return json.currentToken() == JsonToken.VALUE_NUMBER_INT
        && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
  }

  private static Bytes bytes(JsonInput json, String name) throws InvalidRequestException {
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      return json.utf8(name);
    }
    boolean isBase64 =
        json.currentToken() == JsonToken.START_OBJECT
            && JsonText.BASE64.equals(json.nextName())
            && json.nextToken() == JsonToken.VALUE_STRING;
    expect(isBase64, name, "a string or {\"base64\":\"…\"}");
    Bytes decoded = JsonText.base64(name, json.utf8(name));
    expect(json.nextToken() == JsonToken.END_OBJECT, name, "a string or {\"base64\":\"…\"}");
    return decoded;
  }

  private static void expect(boolean condition, String name, String what)
      throws InvalidRequestException {
    if (!condition) {
      throw new InvalidRequestException("field \"" + name + "\" must be " + what);
    }
  }

  /** Returns the value of a required bytes field. */
  public Bytes bytes(String name) throws InvalidRequestException {
    Bytes found = bytes.get(name);
    if (found == null) {
      throw new InvalidRequestException("missing field \"" + name + "\" in " + operation);
    }
    return found;
  }

  /** Returns the value of an optional bytes field, or empty bytes if it is absent. */
  public Bytes bytesOrNone(String name) {
    return bytes.getOrDefault(name, Bytes.EMPTY);
  }

  public String keyspace(String otherwise) {
    return keyspace == null ? otherwise : keyspace;
  }

  /** Returns the expiry given by {@code ttl}; the default is never. */
  public Expiry expiry() {
    return expiry;
  }

  /** Returns the acknowledgement level given by {@code ack}, or null if it is absent. */
  public @Nullable Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /** Returns the increment given by {@code by} or {@code delta}; the default is 1. */
  public long by() {
    return by;
  }

  /** Returns the version that the entry must have, or null if none was given. */
  @Nullable String version() {
    return version;
  }

  /** Returns whether the entry is required to be absent. */
  boolean isAbsent() {
    return absent;
  }

  /** Returns the limit, or {@link Long#MAX_VALUE} if none was given. */
  public long limit() {
    return limit;
  }
}
