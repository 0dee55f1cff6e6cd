/**
 * The {@code kv} command-line tool: its entry point, command tree and extension points. Start
 * reading at {@link dev.quoin.kv.cli.CommandTree}. The commands are in subpackages by feature,
 * except for those that need the command tree, such as {@code help} and {@code shell}.
 *
 * <p>This module bundles the engines and transports. It may depend on every module below it, on
 * picocli and on Jackson's streaming parser. Public types in the subpackages are not API.
 */
@NullMarked
package dev.quoin.kv.cli;

import org.jspecify.annotations.NullMarked;
