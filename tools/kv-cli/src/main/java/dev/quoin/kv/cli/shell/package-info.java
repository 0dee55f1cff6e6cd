/**
 * Reads, splits and completes the input of {@code kv shell}. Start reading at {@link
 * dev.quoin.kv.cli.shell.ShellInput}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.shell;

import org.jspecify.annotations.NullMarked;
