package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fields of a request by their names: {@code {"key":"user:1","value":"Alice"}}. */
public final class JsonFields {
  public static final String KEYSPACE = "keyspace";
  public static final String LIMIT = "limit";
  public static final String TTL = "ttl";
  public static final String ACK = "ack";
  public static final String BY = "by";
  static final String DELTA = "delta";
  static final String VERSION = "version";
  static final String ABSENT = "absent";

  private final String verb;
  private final Map<String, Bytes> bytes = new LinkedHashMap<>();
  private @Nullable String keyspace;
  private long limit = Long.MAX_VALUE;
  private Expiry expiry = Expiry.NEVER;
  private long by = 1;
  private @Nullable String version;
  private @Nullable Acknowledgement acknowledgement;
  private boolean absent;

  private JsonFields(String verb) {
    this.verb = verb;
  }

  /**
   * Reads the object that the parser is at.
   *
   * @param verb whose fields they are, for messages
   * @param allowed which there may be; each holds bytes, but for those that have a name here
   */
  public static JsonFields read(JsonParser json, String verb, List<String> allowed)
      throws IOException, JsonRefusal {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new JsonRefusal(
          "what \"" + verb + "\" holds is no object (expected: fields " + allowed + ")");
    }
    JsonFields fields = new JsonFields(verb);
    Set<String> seen = new HashSet<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      if (!allowed.contains(name)) {
        throw new JsonRefusal(
            "unknown field \"" + name + "\" of " + verb + " (expected: " + allowed + ")");
      }
      if (!seen.add(name)) {
        throw new JsonRefusal("field \"" + name + "\" twice (expected: once)");
      }
      json.nextToken();
      fields.read(json, name);
    }
    return fields;
  }

  private void read(JsonParser json, String name) throws IOException, JsonRefusal {
    switch (name) {
      case KEYSPACE -> {
        expect(json.currentToken() == JsonToken.VALUE_STRING, name, "a string");
        keyspace = json.getText();
      }
      case LIMIT -> {
        boolean isCount =
            json.currentToken() == JsonToken.VALUE_NUMBER_INT
                && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER
                && json.getLongValue() >= 0;
        expect(isCount, name, "a number >= 0");
        limit = json.getLongValue();
      }
      case TTL -> {
        Duration ttl = JsonTtl.read(json);
        expect(ttl != null, name, JsonTtl.EXPECTED);
        expiry = ttl == null ? Expiry.NEVER : Expiry.after(ttl);
      }
      case ACK -> {
        boolean isStrong = "strong".equals(json.getText());
        expect(isStrong || "fast".equals(json.getText()), name, "fast or strong");
        acknowledgement = isStrong ? Acknowledgement.STRONG : Acknowledgement.FAST;
      }
      case VERSION -> {
        expect(json.currentToken() == JsonToken.VALUE_STRING, name, "a string");
        version = json.getText();
      }
      case ABSENT -> {
        expect(json.currentToken() == JsonToken.VALUE_TRUE, name, "true");
        absent = true;
      }
      case BY, DELTA -> {
        boolean isNumber =
            json.currentToken() == JsonToken.VALUE_NUMBER_INT
                && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
        expect(isNumber, name, "a number of 64 bits");
        by = json.getLongValue();
      }
      default -> bytes.put(name, bytes(json, name));
    }
  }

  private static Bytes bytes(JsonParser json, String name) throws IOException, JsonRefusal {
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      return JsonText.utf8(name, json.getText());
    }
    boolean isBase64 =
        json.currentToken() == JsonToken.START_OBJECT
            && JsonText.BASE64.equals(json.nextFieldName())
            && json.nextToken() == JsonToken.VALUE_STRING;
    expect(isBase64, name, "a string, or {\"base64\":\"…\"}");
    Bytes decoded = JsonText.base64(name, json.getText());
    expect(json.nextToken() == JsonToken.END_OBJECT, name, "a string, or {\"base64\":\"…\"}");
    return decoded;
  }

  private static void expect(boolean holds, String name, String what) throws JsonRefusal {
    if (!holds) {
      throw new JsonRefusal("field \"" + name + "\" is something else (expected: " + what + ")");
    }
  }

  /** Returns the bytes of a field that there has to be. */
  public Bytes bytes(String name) throws JsonRefusal {
    Bytes found = bytes.get(name);
    if (found == null) {
      throw new JsonRefusal("no field \"" + name + "\" (expected in " + verb + ")");
    }
    return found;
  }

  /** Returns the bytes of a field, or none if it is not there. */
  public Bytes bytesOrNone(String name) {
    return bytes.getOrDefault(name, Bytes.EMPTY);
  }

  public String keyspace(String otherwise) {
    return keyspace == null ? otherwise : keyspace;
  }

  /** Returns when the entry is to expire: never unless told otherwise. */
  public Expiry expiry() {
    return expiry;
  }

  /** Returns who must have the write, or null if that is not said. */
  public @Nullable Acknowledgement acknowledgement() {
    return acknowledgement;
  }

  /** Returns what is to be added: 1 unless told otherwise. */
  public long by() {
    return by;
  }

  /** Returns the version that an entry must have, or null if that is not asked for. */
  @Nullable String version() {
    return version;
  }

  /** Returns whether there must be no entry. */
  boolean isAbsent() {
    return absent;
  }

  /** Returns the limit, or as many as there can be. */
  public long limit() {
    return limit;
  }
}
