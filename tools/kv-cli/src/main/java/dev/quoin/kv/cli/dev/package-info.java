/**
 * The local development cluster of {@code kv dev}. Start reading at {@link
 * dev.quoin.kv.cli.dev.DevCommand}. Within this module, depends on {@code command}, {@code
 * security} and {@code server}.
 */
@NullMarked
package dev.quoin.kv.cli.dev;

import org.jspecify.annotations.NullMarked;
