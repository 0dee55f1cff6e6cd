/**
 * Per-client consistency state: sessions that deduplicate writes, read tokens, and the clock that
 * stamps writes to eventual pools. Start at {@link dev.quoin.kv.client.session.Sessions}.
 *
 * <p>Internal to kv-client. May depend on {@code call}.
 */
@NullMarked
package dev.quoin.kv.client.session;

import org.jspecify.annotations.NullMarked;
