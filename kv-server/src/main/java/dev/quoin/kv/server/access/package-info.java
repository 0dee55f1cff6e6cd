/**
 * Authentication, authorization and the audit log.
 *
 * <p>Start at {@link dev.quoin.kv.server.access.AccessControl}, which checks requests before they
 * reach the dispatcher. {@link dev.quoin.kv.server.access.Accounts} manages users and roles. May
 * use kv-spi, kv-internal, {@code server.config} and {@code server.dispatch}.
 */
@NullMarked
package dev.quoin.kv.server.access;

import org.jspecify.annotations.NullMarked;
