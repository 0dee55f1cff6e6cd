/**
 * Reads a node's configuration into immutable records. Environment variables override a HOCON file,
 * which overrides the defaults in {@code reference.conf}.
 *
 * <p>Start at {@link dev.quoin.kv.server.config.NodeConfig}. Every setting is listed with its
 * default in {@code reference.conf}. May use Typesafe Config, but must not expose its types.
 */
@NullMarked
package dev.quoin.kv.server.config;

import org.jspecify.annotations.NullMarked;
