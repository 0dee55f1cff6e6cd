/**
 * Atomic read-modify-write commands such as INCR and APPEND. Concurrent commands on one key are
 * combined into a single write.
 *
 * <p>Start at {@link dev.quoin.kv.resp.rewrite.Rewrites}. May depend on {@code codec}.
 */
@NullMarked
package dev.quoin.kv.resp.rewrite;

import org.jspecify.annotations.NullMarked;
