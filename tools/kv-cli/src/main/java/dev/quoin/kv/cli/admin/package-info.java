/**
 * Commands that inspect and administer stores and clusters. Start reading at {@link
 * dev.quoin.kv.cli.admin.StatusCommand}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.admin;

import org.jspecify.annotations.NullMarked;
