/**
 * The conformance kit for the {@code dev.quoin.kv} API. It ensures that embedded stores and remote
 * clients behave alike.
 *
 * <p>Start at {@link dev.quoin.kv.tck.api.KvTck}. May use {@code dev.quoin.kv}, JUnit and AssertJ.
 */
@NullMarked
package dev.quoin.kv.tck.api;

import org.jspecify.annotations.NullMarked;
