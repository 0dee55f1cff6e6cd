/**
 * The elements of a tuple key, which {@code TupleCodec} and the {@code kv} command's key notation
 * share. This package is not part of the API, and depends only on the JDK. Start with {@link
 * dev.quoin.kv.tuple.TupleWriter}.
 */
@NullMarked
package dev.quoin.kv.tuple;

import org.jspecify.annotations.NullMarked;
