/**
 * The reading and showing of users' text.
 *
 * <p>Start with {@link dev.quoin.kv.internal.text.Escapes}. Depends only on the API.
 */
@NullMarked
package dev.quoin.kv.internal.text;

import org.jspecify.annotations.NullMarked;
