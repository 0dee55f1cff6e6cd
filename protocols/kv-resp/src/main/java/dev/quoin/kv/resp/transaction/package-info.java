/**
 * The watched keys and queued commands of a MULTI/EXEC transaction.
 *
 * <p>Start at {@link dev.quoin.kv.resp.transaction.RespTransaction}. May depend on {@code codec}
 * and {@code rewrite}.
 */
@NullMarked
package dev.quoin.kv.resp.transaction;

import org.jspecify.annotations.NullMarked;
