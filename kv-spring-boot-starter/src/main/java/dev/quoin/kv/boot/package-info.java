/**
 * Spring Boot auto-configuration. Depends on the embedded store, the client and Spring Boot. Start
 * with {@link dev.quoin.kv.boot.QuoinAutoConfiguration} and {@link
 * dev.quoin.kv.boot.QuoinProperties}.
 */
@NullMarked
package dev.quoin.kv.boot;

import org.jspecify.annotations.NullMarked;
