/**
 * Client sessions, which make a retried write execute only once, even after a restart or crash.
 *
 * <p>Start at {@link dev.quoin.kv.core.session.SessionWindow}, on which both implementations build.
 * {@link dev.quoin.kv.core.session.SessionTable} serves the concurrent writers of a standalone
 * node. {@link dev.quoin.kv.core.session.ReplicaSessions} is part of a replica's state machine.
 * Depends only on {@code core.operation}, {@code core.entry}, kv-spi and kv-api.
 */
@NullMarked
package dev.quoin.kv.core.session;

import org.jspecify.annotations.NullMarked;
