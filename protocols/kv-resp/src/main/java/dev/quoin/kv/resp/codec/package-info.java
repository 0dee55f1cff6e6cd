/**
 * Parses RESP commands and writes replies and errors. The decoder of netty-codec-redis is not used
 * because it allocates several objects per argument.
 *
 * <p>Start at {@link dev.quoin.kv.resp.codec.RespDecoder} and {@link
 * dev.quoin.kv.resp.codec.RespWriter}. Depends on no other package of this module.
 */
@NullMarked
package dev.quoin.kv.resp.codec;

import org.jspecify.annotations.NullMarked;
