/**
 * The log of a node that runs in the {@code kv} process, built on {@code java.util.logging}. Start
 * at {@link dev.quoin.kv.cli.logging.ServerLog}.
 */
@NullMarked
package dev.quoin.kv.cli.logging;

import org.jspecify.annotations.NullMarked;
