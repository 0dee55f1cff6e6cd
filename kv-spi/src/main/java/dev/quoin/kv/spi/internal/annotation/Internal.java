package dev.quoin.kv.spi.internal.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type that is public only because Quoin's other packages need it. Its members and nested
 * types may change in any release. If a method of the API returns such a type, a program may pass
 * the value on to another method of the API, but should not call it.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Internal {}
