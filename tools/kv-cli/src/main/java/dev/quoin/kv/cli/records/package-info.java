/**
 * The {@code load} and {@code dump} commands and their file formats: TSV, CSV and JSON Lines. Start
 * reading at {@link dev.quoin.kv.cli.records.LoadCommand}. Within this module, depends only on
 * {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.records;

import org.jspecify.annotations.NullMarked;
