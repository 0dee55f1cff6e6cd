/**
 * The building blocks of the interceptor chain, and its first stages: futures, tracing, timing and
 * the limit on concurrent calls. Start at {@link dev.quoin.kv.client.call.Interceptor}.
 *
 * <p>Internal to kv-client. Depends on no other subpackage.
 */
@NullMarked
package dev.quoin.kv.client.call;

import org.jspecify.annotations.NullMarked;
