/**
 * What both ends of a connection must agree on, and what the transports share: encodings, the sizes
 * of messages, and the opening of a connection.
 *
 * <p>Start with {@link dev.quoin.kv.internal.wire.KindTable}. May depend on {@code concurrent}.
 */
@NullMarked
package dev.quoin.kv.internal.wire;

import org.jspecify.annotations.NullMarked;
