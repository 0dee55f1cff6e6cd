/**
 * The requests and responses that clients and nodes exchange, as records that are independent of
 * the transport. Each transport has its own codec for them.
 *
 * <p>Start at {@link dev.quoin.kv.spi.message.Request} and {@link
 * dev.quoin.kv.spi.message.Response}. {@link dev.quoin.kv.spi.message.RequestContext} holds the
 * metadata of a request. Depends only on the API and {@code spi.routing}.
 */
@NullMarked
package dev.quoin.kv.spi.message;

import org.jspecify.annotations.NullMarked;
