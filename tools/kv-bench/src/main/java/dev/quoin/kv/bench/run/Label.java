package dev.quoin.kv.bench.run;

/** A parameter that identifies a {@link Result}. */
public enum Label {
  CONTENDER("contender", "contender"),
  WORKLOAD("workload", "workload"),
  LOAD("load", "load"),
  STORE("store", "store"),
  CALL("call", "call"),
  PROTOCOL("wire", "protocol"),
  ENGINE("engine", "engine"),
  MODEL("model", "model"),
  OPERATION("operation", "op"),
  CONNECTIONS("connections", "conns"),
  PIPELINE("pipeline", "pipe"),
  VALUE_BYTES("valueBytes", "value bytes"),
  DURABILITY("durability", "durability"),
  THREADS("threads", "thr"),
  /** How a store differs from an engine that is used through {@code Kv} with default settings. */
  CAVEAT("caveat", "caveat");

  private final String key;
  private final String heading;

  Label(String key, String heading) {
    this.key = key;
    this.heading = heading;
  }

  /** Returns the name of the JSON field. */
  public String key() {
    return key;
  }

  public String heading() {
    return heading;
  }
}
