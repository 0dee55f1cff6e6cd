/** OpenTelemetry tracing; see {@link dev.quoin.kv.opentelemetry.OpenTelemetryTracer}. */
module dev.quoin.kv.opentelemetry {
  requires transitive dev.quoin.kv.spi;
  requires transitive io.opentelemetry.api;
  requires io.opentelemetry.context;

  exports dev.quoin.kv.opentelemetry;
}
