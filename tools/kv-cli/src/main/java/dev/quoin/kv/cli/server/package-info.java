/**
 * Commands that configure, prepare and run a node. Start reading at {@link
 * dev.quoin.kv.cli.server.ServerCommand}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.server;

import org.jspecify.annotations.NullMarked;
