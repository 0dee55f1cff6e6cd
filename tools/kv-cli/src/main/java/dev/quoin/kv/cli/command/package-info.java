/**
 * Base classes, options, input, output and error reporting that the commands share. Start reading
 * at {@link dev.quoin.kv.cli.command.StoreCommand}. Depends on no other package of this module.
 */
@NullMarked
package dev.quoin.kv.cli.command;

import org.jspecify.annotations.NullMarked;
