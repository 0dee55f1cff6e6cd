/**
 * A seeded search that compares random programs over the whole API with a small model. It is not
 * part of the API.
 *
 * <p>Start at {@link dev.quoin.kv.tck.search.ApiSearch}. The classes named {@code …Steps} generate
 * the calls, and {@code ModelDraft} defines their results. May use kv-api, kv-spi and kv-internal.
 */
@NullMarked
package dev.quoin.kv.tck.search;

import org.jspecify.annotations.NullMarked;
