/**
 * The supported Redis commands and the state of a connection.
 *
 * <p>Start at {@link dev.quoin.kv.resp.command.RespDialect}, which looks up each command in {@link
 * dev.quoin.kv.resp.command.RespCommands} and starts it. May depend on the other subpackages of
 * this module.
 */
@NullMarked
package dev.quoin.kv.resp.command;

import org.jspecify.annotations.NullMarked;
