/**
 * Generates the distribution's man page and shell completion from the command definitions. Start at
 * {@link dev.quoin.kv.dist.CommandPages}.
 */
@NullMarked
package dev.quoin.kv.dist;

import org.jspecify.annotations.NullMarked;
