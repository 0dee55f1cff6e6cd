/**
 * Exports the spans of clients and nodes to OpenTelemetry; see {@link
 * dev.quoin.kv.opentelemetry.OpenTelemetryTracer}. Depends only on the OpenTelemetry API, so the
 * application supplies the SDK.
 */
@NullMarked
package dev.quoin.kv.opentelemetry;

import org.jspecify.annotations.NullMarked;
