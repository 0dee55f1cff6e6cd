/**
 * {@code kv bench transports}, which compares protocols, execution models and engines over sockets.
 *
 * <p>Start at {@code TransportComparison}. Nodes run in child processes ({@code ServerMain}), and
 * this process generates the load with one {@code Connector} per protocol. May depend on the
 * transports and their libraries, the node, {@code load} and {@code report}.
 */
@NullMarked
package dev.quoin.kv.bench.transports;

import org.jspecify.annotations.NullMarked;
