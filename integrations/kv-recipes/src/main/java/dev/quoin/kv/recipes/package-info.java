/**
 * The loops that every user of a watch or an election needs: {@link dev.quoin.kv.recipes.Mirror}
 * keeps a copy of a key range, and {@link dev.quoin.kv.recipes.LeaderTask} runs a function in one
 * process at a time.
 *
 * <p>Uses the API, {@code spi.runtime} for time and threads, and kv-internal for the expiries of
 * entries.
 */
@NullMarked
package dev.quoin.kv.recipes;

import org.jspecify.annotations.NullMarked;
