/**
 * Combines every kind of call with every everyday event on a simulated cluster. It may depend on
 * any module. Start at {@link dev.quoin.kv.pairs.PairsTest}.
 */
@NullMarked
package dev.quoin.kv.pairs;

import org.jspecify.annotations.NullMarked;
