/**
 * Commands that manage users, roles, TLS certificates and tokens. Start reading at {@link
 * dev.quoin.kv.cli.security.UserCommand}. Within this module, depends only on {@code command}.
 */
@NullMarked
package dev.quoin.kv.cli.security;

import org.jspecify.annotations.NullMarked;
