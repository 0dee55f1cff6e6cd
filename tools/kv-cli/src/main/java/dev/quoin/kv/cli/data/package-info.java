/**
 * Commands that read, write, watch and lock keys. Start reading at {@link
 * dev.quoin.kv.cli.data.GetCommand}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.data;

import org.jspecify.annotations.NullMarked;
