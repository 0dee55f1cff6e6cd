/**
 * JCache (JSR 107) on any {@link dev.quoin.kv.Kv}. Depends on the embedded store, the client, the
 * JCache API and optionally Hibernate. Start with {@link dev.quoin.kv.jcache.QuoinCachingProvider}.
 */
@NullMarked
package dev.quoin.kv.jcache;

import org.jspecify.annotations.NullMarked;
