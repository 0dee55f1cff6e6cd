/**
 * A test fixture that runs a cluster of real nodes in this process and injects faults into it.
 *
 * <p>Start at {@link dev.quoin.kv.testkit.TestCluster}. May depend on {@code kv-server}, {@code
 * kv-client}, {@code kv-tck} and their dependencies. Only tests may depend on it.
 */
@NullMarked
package dev.quoin.kv.testkit;

import org.jspecify.annotations.NullMarked;
