/**
 * Opens stores for the Spring Boot starter, JCache and the command; start at {@link
 * dev.quoin.kv.opener.StoreOpener}. It also holds what the caches of the first two share. For
 * Quoin's own modules only. May depend on kv-core, kv-client, and the default engine and transport.
 */
@NullMarked
package dev.quoin.kv.opener;

import org.jspecify.annotations.NullMarked;
