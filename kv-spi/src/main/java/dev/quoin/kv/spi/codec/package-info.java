/**
 * The field encoding shared by Quoin's binary formats, such as commands, log entries, shard maps
 * and messages between nodes.
 *
 * <p>{@link dev.quoin.kv.spi.codec.BinaryWriter} defines the encoding. May depend only on {@code
 * dev.quoin.kv}.
 */
@NullMarked
package dev.quoin.kv.spi.codec;

import org.jspecify.annotations.NullMarked;
