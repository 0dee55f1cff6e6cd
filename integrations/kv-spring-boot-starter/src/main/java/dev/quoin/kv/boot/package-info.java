/**
 * Spring Boot auto-configuration. Depends on the embedded store, the client, Spring Boot and,
 * optionally, the member. Start with {@link dev.quoin.kv.boot.QuoinAutoConfiguration} and {@link
 * dev.quoin.kv.boot.QuoinProperties}.
 */
@NullMarked
package dev.quoin.kv.boot;

import org.jspecify.annotations.NullMarked;
