/**
 * Stores values as JSON with {@link dev.quoin.kv.json.JsonCodec}. A modular application must open
 * the packages of its stored classes to {@code tools.jackson.databind}.
 */
module dev.quoin.kv.json {
  requires transitive dev.quoin.kv.api;
  requires transitive tools.jackson.databind;
  requires java.sql;
  requires jdk.unsupported;

  exports dev.quoin.kv.json;
}
