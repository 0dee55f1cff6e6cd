/**
 * The large world: random calls on stores whose data is several times their heap. Start at {@link
 * dev.quoin.kv.testkit.large.Search}.
 */
@NullMarked
package dev.quoin.kv.testkit.large;

import org.jspecify.annotations.NullMarked;
