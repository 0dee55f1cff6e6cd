/** Runs the project's own searches over seeds. Not part of the kits' API. */
@NullMarked
package dev.quoin.kv.tck.internal.search;

import org.jspecify.annotations.NullMarked;
