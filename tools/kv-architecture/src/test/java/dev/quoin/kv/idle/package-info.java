/**
 * Tests that a call which may write, and finds nothing to do, reports only what is durable. It may
 * depend on any module. Start at {@link dev.quoin.kv.idle.IdleCall}.
 */
@NullMarked
package dev.quoin.kv.idle;

import org.jspecify.annotations.NullMarked;
