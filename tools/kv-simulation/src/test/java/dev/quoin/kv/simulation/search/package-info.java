/**
 * Runs the search of the API on every kind of store. Start at {@link
 * dev.quoin.kv.simulation.search.ApiSearchTest}.
 */
@NullMarked
package dev.quoin.kv.simulation.search;

import org.jspecify.annotations.NullMarked;
