/**
 * The field encoding shared by Quoin's binary formats, such as commands, log entries, shard maps
 * and messages between nodes.
 *
 * <p>{@link dev.quoin.kv.spi.codec.BinaryWriter} defines the encoding. {@code SerializationCodec}
 * and {@code ObjectKeys} are for integrations that store Java objects. May depend only on {@code
 * dev.quoin.kv} and {@code spi.internal.serialization}.
 */
@NullMarked
package dev.quoin.kv.spi.codec;

import org.jspecify.annotations.NullMarked;
