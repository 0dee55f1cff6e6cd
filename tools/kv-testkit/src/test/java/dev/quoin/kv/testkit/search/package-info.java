/**
 * Runs the search of the API on every kind of store. Start at {@link
 * dev.quoin.kv.testkit.search.ApiSearchTest}.
 */
@NullMarked
package dev.quoin.kv.testkit.search;

import org.jspecify.annotations.NullMarked;
