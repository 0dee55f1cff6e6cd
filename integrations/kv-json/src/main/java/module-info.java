/**
 * Stores values as JSON with {@link dev.quoin.kv.json.JsonCodec}. A modular application must open
 * the packages of its stored classes to {@code com.fasterxml.jackson.databind}.
 */
module dev.quoin.kv.json {
  requires transitive dev.quoin.kv.api;
  requires transitive com.fasterxml.jackson.databind;
  requires com.fasterxml.jackson.datatype.jdk8;
  requires com.fasterxml.jackson.datatype.jsr310;
  requires java.sql;
  requires jdk.unsupported;

  exports dev.quoin.kv.json;
}
