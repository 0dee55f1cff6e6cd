/**
 * Java serialization for the values and keys of caches, sessions and locks, which JCache and the
 * starter share.
 *
 * <p>Start with {@link dev.quoin.kv.opener.serialization.SerializationCodec}. Depends only on the
 * API.
 */
@NullMarked
package dev.quoin.kv.opener.serialization;

import org.jspecify.annotations.NullMarked;
