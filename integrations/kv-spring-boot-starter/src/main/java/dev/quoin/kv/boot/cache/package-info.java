/**
 * Spring's cache abstraction on a {@link dev.quoin.kv.Kv}. Start with {@link
 * dev.quoin.kv.boot.cache.QuoinCacheManager}.
 */
@NullMarked
package dev.quoin.kv.boot.cache;

import org.jspecify.annotations.NullMarked;
